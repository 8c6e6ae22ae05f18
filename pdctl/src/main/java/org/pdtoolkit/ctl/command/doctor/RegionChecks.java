package org.pdtoolkit.ctl.command.doctor;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.Metrics;
import org.pdtoolkit.ctl.model.RegionLists;
import org.pdtoolkit.ctl.model.RegionQueries;
import org.pdtoolkit.ctl.model.RegionQuorum;
import org.pdtoolkit.ctl.model.RegionRepairs;
import org.pdtoolkit.ctl.model.RegionRepairs.State;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.schedule.query.PlacementCheck;
import org.pdtoolkit.schedule.query.RegionFilter;
import org.pdtoolkit.schedule.query.RegionMeasure;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/** Checks the regions: their quorums, their replicas, the keys that they cover and their ids. */
final class RegionChecks {
    static final String REGIONS = "regions";
    private static final String REPLICAS = "replicas";
    private static final String HOLES = "holes";
    private static final String IDS = "ids";

    private static final int EXPLAINED_MAX = 15;

    /** The pause before a second look at a condition that a healthy cluster has for a moment. */
    private static final long RECHECK_MILLIS = 1_500;

    private static final String FOLLOW_STORES = "follow the step of the check stores";

    private final ClusterView cluster;
    private final StoreLiveness stores;
    private final Commands commands;
    private final CheckReport report;
    private RegionQuorum quorum;

    RegionChecks(ClusterView cluster, StoreLiveness stores, Commands commands, CheckReport report) {
        this.cluster = cluster;
        this.stores = stores;
        this.commands = commands;
        this.report = report;
    }

    void run() {
        report.attempt(REGIONS, this::quorums);
        if (!stores.allSilent()) {
            report.attempt(REPLICAS, this::replicas);
            report.attempt(HOLES, this::holes);
        }
        report.attempt(IDS, this::ids);
    }

    /** Returns whether {@link #run} has established that every region has a quorum. */
    boolean allHaveQuorum() {
        return quorum != null && quorum.settled() && quorum.lost() == 0;
    }

    private void quorums() {
        quorum = RegionQuorum.read(cluster.client(), stores);
        if (stores.allSilent()) {
            report.warning(
                    REGIONS,
                    "not checked: no store reports to PD; the regions may still serve",
                    FOLLOW_STORES);
        } else if (quorum.lost() > 0) {
            String failed = Words.stores(quorum.failedStores());
            failedOrLost(
                    REGIONS,
                    "no quorum in "
                            + Words.count(quorum.lost(), "region")
                            + ", such as "
                            + Long.toUnsignedString(quorum.examples().get(0))
                            + ": too many voters are on the dead "
                            + (stores.stalled().isEmpty() ? "" : "or stalled ")
                            + failed
                            + "; reads and writes fail",
                    "start "
                            + failed
                            + ". If the data there is lost for good, let recover lead you"
                            + " through unsafe recovery");
        } else if (quorum.settled()) {
            report.ok(REGIONS, "every region has a quorum of live voters");
        } else {
            report.warning(
                    REGIONS,
                    "not checked: the PD leader has no heartbeat yet from "
                            + Words.stores(stores.in(StoreLiveness.State.UNKNOWN)),
                    "run doctor again in a minute");
        }
    }

    private void replicas() {
        if (quorum == null) {
            report.warning(
                    REPLICAS, "not checked, because the regions were not", "run doctor again");
            return;
        }
        List<String> wrong = new ArrayList<>();
        long onDeadStores = quorum.lost() + quorum.degraded();
        if (onDeadStores > 0) {
            wrong.add(
                    onDeadStores
                            + " with a peer on a dead"
                            + (stores.stalled().isEmpty() ? "" : " or stalled")
                            + " store");
        }
        List<Long> examples = new ArrayList<>();
        for (String kind : List.of("miss-peer", "down-peer", "pending-peer")) {
            RegionSample sample = kind.equals("pending-peer") ? lagging() : check(kind);
            if (sample.count() > 0) {
                wrong.add(sample.count() + " with " + kind);
                examples.addAll(sample.ids());
            }
        }
        Optional<RegionSample> misplaced = wrong.isEmpty() ? misplaced() : Optional.empty();
        if (misplaced.isPresent() && misplaced.get().count() > 0) {
            wrong.add(misplaced.get().count() + " misplaced ('pdctl region --check misplaced')");
            examples.addAll(misplaced.get().ids());
        }
        RegionRepairs repairs =
                RegionRepairs.read(cluster.client(), wrong.isEmpty() ? "none" : "unhealthy");
        if (!wrong.isEmpty()) {
            String unchecked = repairs.unreported() == 0 ? "" : "; " + repairs.unreportedText();
            explain(
                    "unhealthy regions: " + String.join(", ", wrong) + unchecked,
                    repairs,
                    repairs.guessed() ? examples : repairs.all());
        } else if (repairs.unreported() > 0) {
            report.warning(
                    REPLICAS,
                    "not checked: " + repairs.unreportedText(),
                    "run doctor again in a minute; to list them",
                    commands.pdctl("region --check not-reported"));
        } else {
            report.ok(
                    REPLICAS,
                    "no region has a missing, down or lagging peer"
                            + (repairs.guessed()
                                    ? ", if all have reported, which this server does not say"
                                    : "")
                            + (misplaced.isPresent()
                                    ? ""
                                    : "; for the rules, run 'pdctl region --check misplaced'"));
        }
    }

    private RegionSample check(String kind) {
        return RegionSample.read(cluster.client(), kind);
    }

    /** Returns the regions that break a rule, if the server can find them. */
    private Optional<RegionSample> misplaced() {
        return new RegionQueries(
                        new RegionLists(cluster.client(), false),
                        RegionFilter.ofChecks(Set.of(PlacementCheck.NAME)),
                        false)
                .read(KeySpan.ALL, RegionMeasure.SIZE, RegionSample.IDS_MAX)
                .map(page ->
                        new RegionSample(
                                page.matched(),
                                page.regions().stream()
                                        .map(listed -> listed.region().id())
                                        .toList()));
    }

    /** Returns the regions with pending peers, unless moves explain them or they soon catch up. */
    private RegionSample lagging() {
        RegionSample first = check("pending-peer");
        if (first.count() > 0 && first.count() > operators()) {
            cluster.client().pause(RECHECK_MILLIS);
            RegionSample second = check("pending-peer");
            if (second.count() > operators()) {
                return second;
            }
        }
        return new RegionSample(0, List.of());
    }

    private int operators() {
        return cluster.get("the operators", SchedulingApi.OPERATORS).size();
    }

    private Obstacles obstaclesOf(List<Long> regions) {
        Obstacles obstacles = new Obstacles();
        for (long region : regions) {
            cluster.find("the explanation of a region", SchedulingApi.EXPLAIN_REGION.at(region))
                    .ifPresent(obstacles::addAll);
        }
        return obstacles;
    }

    private void explain(String finding, RegionRepairs repairs, List<Long> worstFirst) {
        List<Long> examples = worstFirst.stream().limit(EXPLAINED_MAX).toList();
        // The regions check has the advice for a lost quorum.
        Obstacles obstacles = obstaclesOf(quorum.lost() > 0 ? List.of() : examples);
        int live = stores.tikvIn(StoreLiveness.State.LIVE).size();
        if (!obstacles.isEmpty()) {
            obstacles.warn(
                    report,
                    REPLICAS,
                    finding
                            + "; PD cannot repair "
                            + (repairs.in(State.BLOCKED).size() < repairs.all().size()
                                    ? "some of them"
                                    : "them"),
                    commands);
        } else if (quorum.lost() + quorum.degraded() > 0) {
            report.warning(REPLICAS, finding, "deal with the dead stores first");
        } else if (live < cluster.maxReplicas()) {
            report.warning(
                    REPLICAS,
                    finding
                            + "; too few stores: max-replicas is "
                            + cluster.maxReplicas()
                            + ", with "
                            + Words.count(live, "live store"),
                    "add stores, or lower max-replicas");
        } else if (repairs.guessed()) {
            report.warning(
                    REPLICAS,
                    finding + "; this server does not say whether it repairs them",
                    "wait, and see what remains",
                    commands.pdctl("wait idle"));
        } else if (examples.isEmpty() && !finding.contains("pending-peer")) {
            report.warning(REPLICAS, finding + "; that has just changed", "run doctor again");
        } else if (examples.isEmpty()) {
            report.warning(
                    REPLICAS,
                    finding,
                    "PD does not replace a peer that lags; check the load and the"
                            + " network of its store",
                    commands.pdctl("region --check pending-peer"));
        } else if (repairs.except(State.DEFERRED).isEmpty()) {
            report.warning(
                    REPLICAS,
                    finding,
                    "their leaders return when the maintenance ends",
                    commands.pdctl("store maintenance"));
        } else if (repairs.in(State.BLOCKED).isEmpty() && repairs.in(State.WAITING).isEmpty()) {
            String which = repairs.complete() ? "them" : "the first " + worstFirst.size();
            report.warning(
                    REPLICAS,
                    finding,
                    "PD is repairing " + which + "; to wait for the end",
                    commands.pdctl("wait idle"));
        } else {
            report.warning(
                    REPLICAS,
                    finding
                            + "; PD has no repair for "
                            + (repairs.in(State.BLOCKED).size() + repairs.in(State.WAITING).size())
                            + " of them now",
                    "see why",
                    commands.pdctl("explain region " + Long.toUnsignedString(examples.get(0))));
        }
    }

    private List<?> readHoles() {
        return cluster.get("the range holes", RegionApi.HOLES);
    }

    private void holes() {
        List<?> holes = readHoles();
        if (!holes.isEmpty()) {
            // A split leaves a hole until both parts have reported.
            cluster.client().pause(RECHECK_MILLIS);
            Set<?> before = new HashSet<>(holes);
            holes = readHoles().stream().filter(before::contains).toList();
        }
        if (holes.isEmpty()) {
            report.ok(HOLES, "the regions cover all keys");
            return;
        }
        List<Long> silent = stores.in(StoreLiveness.State.SILENT);
        String first =
                holes.get(0) instanceof List<?> keys && keys.size() == 2
                        ? ", the first from '" + keys.get(0) + "' to '" + keys.get(1) + "'"
                        : "";
        String finding =
                "no region covers "
                        + Words.count(holes.size(), "key range")
                        + first
                        + "; clients cannot locate these keys";
        if (!stores.unregistered().ids().isEmpty()) {
            report.failed(
                    HOLES,
                    finding,
                    "restart the unregistered "
                            + stores.unregistered().names()
                            + ": PD does not list the regions that such a store leads");
            return;
        }
        failedOrLost(
                HOLES,
                finding,
                (silent.isEmpty()
                                ? "wait one minute for region heartbeats"
                                : "start "
                                        + Words.stores(silent)
                                        + ", which may hold the missing regions")
                        + ". If a hole stays, its data may be lost; see what recover finds");
    }

    /** Reports a failure that may mean lost data, unless PD itself keeps the stores out. */
    private void failedOrLost(String check, String finding, String step) {
        if (!stores.stalled().isEmpty()) {
            report.failed(check, finding, FOLLOW_STORES);
        } else if (stores.lockedOut().isEmpty()) {
            report.failed(check, finding, step, commands.pdctl("recover"));
        } else {
            report.failed(
                    check,
                    finding,
                    "first remove the reason why PD refuses "
                            + Words.stores(stores.lockedOut())
                            + "; the data there is not lost");
        }
    }

    /** Compares the id allocator with the ids of the stores, regions and peers. */
    private void ids() {
        MemberStates.Member leader =
                cluster.leader().filter(cluster.metrics()::containsKey).orElse(null);
        if (leader == null) {
            report.warning(
                    IDS,
                    "not checked: the leader's metrics are not available",
                    "run doctor where the leader's /metrics can be read");
            return;
        }
        List<Long> used = new ArrayList<>(stores.states().keySet());
        used.addAll(highRegionIds(cluster.metrics().get(leader)));
        String highest = Long.toUnsignedString(used.stream().max(Long::compareUnsigned).orElse(0L));
        double reserved = reservedIds(leader);
        if (reserved < Double.parseDouble(highest)) {
            // pd-node moves its allocator past an id shortly after it has seen the id.
            cluster.client().pause(RECHECK_MILLIS);
            reserved = reservedIds(leader);
        }
        if (reserved < 0) {
            report.warning(
                    IDS,
                    "not checked: the leader does not report pd_cluster_id",
                    "run doctor again after the leader has allocated an id");
        } else if (reserved < Double.parseDouble(highest)) {
            report.failed(
                    IDS,
                    "id "
                            + highest
                            + " is in use, but PD allocates ids up to "
                            + (long) reserved
                            + ", so new regions and peers may repeat ids",
                    "raise the allocator at once, well above "
                            + highest
                            + ": "
                            + AdminApi.SET_MARKER.at("snapshot-recovering")
                            + ", "
                            + AdminApi.SET_BASE_ID
                            + " with {\"id\":\"N\"}, and DELETE the marker");
        } else {
            report.ok(IDS, "new ids are above those of the stores and the newest regions");
        }
    }

    /**
     * Returns the highest id of a region or peer. Where the leader does not report that, returns
     * the ids of the regions that changed most often, which costs two scans.
     */
    private List<Long> highRegionIds(Metrics leader) {
        double highest = leader.sum("pd_region_cache_highest_id", "");
        if (highest >= 0) {
            return List.of(new BigDecimal(highest).longValue());
        }
        List<Long> ids = new ArrayList<>();
        for (String measure : List.of("version", "confver")) {
            String body =
                    cluster.client()
                            .call(
                                    "get the newest regions",
                                    RegionApi.TOP.at(measure).query("limit=64"))
                            .body();
            for (Region region : RegionScan.list(body)) {
                ids.add(region.id());
                region.peers().forEach(peer -> ids.add(peer.id()));
            }
        }
        return ids;
    }

    private double reservedIds(MemberStates.Member leader) {
        return Metrics.read(cluster.clientOf(leader)).sum("pd_cluster_id", "type=\"idalloc\"");
    }
}
