package org.pdtoolkit.ctl.preview;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.model.LeaderEvictions;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.model.ReplicationStatus;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.model.TemporarySettings;
import org.pdtoolkit.schedule.checker.Checker;
import org.pdtoolkit.schedule.forecast.AffectedRegions;
import org.pdtoolkit.schedule.forecast.ClusterChange;
import org.pdtoolkit.schedule.forecast.ClusterStatus;
import org.pdtoolkit.schedule.forecast.Forecast;
import org.pdtoolkit.schedule.forecast.Outcome;
import org.pdtoolkit.schedule.forecast.RecoveryForecast;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionRun;
import org.pdtoolkit.schedule.replication.SiteReplication;
import org.pdtoolkit.schedule.rule.RuleRefused;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Computes a forecast in pdctl, for pd-server and for a pd-node that has no forecasts. Reads the
 * cluster through PD's API, and streams the regions into the forecast that pd-node uses.
 */
final class LocalForecast {
    private static final int PROGRESS_REGIONS = 200_000;

    /** Carries the error with which the server would reject a request. */
    static final class Rejected extends RuntimeException {
        private static final long serialVersionUID = 1;

        final CtlException error;

        Rejected(ExitCode exit, String message, String hint) {
            super(message);
            error = new CtlException(exit, message, hint);
        }

        static Rejected unknownStore(Object id) {
            return new Rejected(
                    ExitCode.NOT_FOUND,
                    "store " + id + " not found",
                    "'pdctl store' lists the stores");
        }
    }

    private final PdClient client;
    private final Consumer<String> progress;
    private final StoreLiveness stores;
    private final Object config;
    private final List<RuleApi.Bundle> bundles;
    private final Map<String, StoreApi.Limit> limits;
    private final SiteReplication replication;
    private final TemporarySettings temporary;
    private long scanned;

    /**
     * Reads everything except the regions.
     *
     * @throws CtlException if a request fails
     */
    LocalForecast(PdClient client, Consumer<String> progress) {
        this.client = client;
        this.progress = progress;
        stores = StoreLiveness.read(client);
        config = client.get("get the configuration", ConfigApi.ALL.raw());
        ConfigApi.Config known = Json.convert(ConfigApi.Config.class, config);
        bundles =
                known.replication().enablePlacementRules()
                        ? client.get("get the placement rules", RuleApi.BUNDLES)
                        : List.of();
        limits = client.get("get the store limits", StoreApi.LIMITS);
        temporary = TemporarySettings.read(client);
        replication = ReplicationStatus.read(client, known.replicationMode()).mode();
    }

    /**
     * Returns the forecast of {@code earlier} and {@code writes} together. It is empty if {@code
     * writes} do not affect placement.
     */
    Outcome of(List<Request> earlier, List<Request> writes) {
        List<Request> all = new ArrayList<>(earlier);
        all.addAll(writes);
        ClusterModel before;
        ClusterModel after;
        try {
            before = model(earlier);
            after = model(all);
        } catch (RuleRefused | IllegalArgumentException | InvalidJsonException e) {
            List<String> warning = List.of("the request looks invalid: " + e.getMessage());
            return new Outcome(List.of(), warning, List.of("its effect on regions"), null);
        }
        if (!new ClusterChange(before.cluster, after.cluster).affectsPlacement()) {
            return Outcome.NONE.withWarnings(
                    new ClusterChange(before.cluster, after.cluster).siteWarnings());
        }
        ClusterModel stored = earlier.isEmpty() ? before : model(List.of());
        Forecast forecast =
                new Forecast(new ClusterChange(stored.cluster, after.cluster), status(after));
        if (temporary.failure() != null) {
            forecast.unchecked("temporary settings: " + temporary.failure().getMessage());
        }
        scan(region -> forecast.add(region, RegionScan.isReported(region)));
        return forecast.finish(holes());
    }

    /**
     * Returns the forecast of an unsafe recovery.
     *
     * @throws Rejected if PD would refuse one of the stores
     */
    Outcome ofRecovery(Request write) {
        RecoveryForecast forecast = recovery(write);
        scan(forecast::add);
        return forecast.finish(holes());
    }

    /** Returns the regions to which an unsafe recovery would do something. */
    List<RegionRun> recoveredRegions(Request write, AffectedRegions.Action action) {
        RecoveryForecast forecast = recovery(write);
        List<RegionRun> regions = new ArrayList<>();
        RegionScan.onStores(
                client,
                forecast.failedStores(),
                region -> {
                    if (forecast.actionFor(region) == action) {
                        regions.add(RegionRun.of(region, true));
                    }
                });
        return regions;
    }

    private RecoveryForecast recovery(Request write) {
        Set<Long> failed = new HashSet<>();
        for (long id : Json.read(AdminApi.FailedStores.class, write.body()).stores()) {
            String item = Long.toUnsignedString(id);
            if (!stores.states().containsKey(id)) {
                throw Rejected.unknownStore(item);
            }
            if (stores.states().get(id) == StoreLiveness.State.LIVE) {
                throw new Rejected(
                        ExitCode.REFUSED,
                        "store " + item + " still sends heartbeats, so it has not failed",
                        "'pdctl store delete " + item + "' removes a store without data loss");
            }
            failed.add(id);
        }
        ClusterModel model = model(List.of());
        return new RecoveryForecast(failed, model.cluster, status(model));
    }

    private ClusterModel model(List<Request> applied) {
        ClusterModel model = new ClusterModel(stores, config, () -> bundles, limits);
        model.cluster.replication(replication);
        applied.forEach(model::apply);
        model.settings(temporary.values());
        return model;
    }

    private void scan(Consumer<Region> action) {
        RegionScan.all(
                client,
                region -> {
                    action.accept(region);
                    if (++scanned % PROGRESS_REGIONS == 0) {
                        progress.accept("read " + scanned + " regions");
                    }
                });
    }

    private int holes() {
        return client.get("get the range holes", RegionApi.HOLES).size();
    }

    private ClusterStatus status(ClusterModel model) {
        List<String> schedulers = client.schedulers();
        Set<String> evicted = new HashSet<>();
        LeaderEvictions.read(client, schedulers).forEach(one -> evicted.add(one.store()));

        Map<Long, ClusterStatus.StoreStatus> all = new HashMap<>();
        for (StoreStatus store : stores.stores().values()) {
            StoreAssessment.Builder facts =
                    stores.facts(store.id(), model.cluster.settings(), 0)
                            .state(StoreAssessment.State.EVICTED, evicted.contains(store.idText()));

            all.put(
                    store.id(),
                    new ClusterStatus.StoreStatus(
                            StoreStats.ofSpace(
                                    StoreStatus.bytes(store.status().capacity()),
                                    StoreStatus.bytes(store.status().available()),
                                    StoreStatus.bytes(store.status().usedSize())),
                            (int) store.regionCount(),
                            store.status().regionSize(),
                            facts.build()));
        }
        Checker checker = Checker.repairer(model.cluster);
        boolean paused =
                client.get("get the checker", SchedulingApi.CHECKER.at(checker.text())).paused();
        String balancer = SchedulerType.BALANCE_REGION.text();
        return new ClusterStatus(
                all,
                paused ? List.of(ClusterStatus.paused(checker)) : List.of(),
                schedulers.contains(balancer)
                        && !client.get(
                                        "get the schedulers",
                                        SchedulingApi.SCHEDULERS.query("status=paused"))
                                .contains(balancer));
    }
}
