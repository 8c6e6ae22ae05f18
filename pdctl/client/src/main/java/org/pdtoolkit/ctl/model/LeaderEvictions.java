package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.SchedulingApi.SchedulerConfig;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;

/**
 * Reads which stores the evict schedulers keep leaders away from. pd-server's releases omit them
 * from most schedulers' responses, so those come from its stored records.
 */
public final class LeaderEvictions {
    /**
     * A store whose leaders are evicted.
     *
     * @param cause a few words, such as "slow disk"
     */
    public record Eviction(String store, String scheduler, String cause) {}

    /** A field of a scheduler's configuration that lists stores. */
    private record Field(
            String scheduler, Function<SchedulerConfig, List<Long>> stores, String cause) {}

    /** The scheduler to which users add stores. */
    public static final String MANUAL = "evict-leader-scheduler";

    public static final String SLOW_STORE = "evict-slow-store-scheduler";
    public static final String SLOW_TREND = "evict-slow-trend-scheduler";
    static final String STOPPING = "evict-stopping-store-scheduler";

    private static final List<Field> FIELDS =
            List.of(
                    new Field(MANUAL, SchedulerConfig::rangeStores, "added manually"),
                    new Field(SLOW_STORE, SchedulerConfig::evictStores, "slow disk"),
                    new Field(
                            SLOW_STORE, SchedulerConfig::evictedNetworkSlowStores, "slow network"),
                    new Field(SLOW_TREND, SchedulerConfig::evictByTrendStores, "rising latency"),
                    new Field(STOPPING, SchedulerConfig::evictedStores, "shutting down"));

    private LeaderEvictions() {}

    /**
     * Returns the known evictions.
     *
     * @param schedulers the names of the running schedulers
     */
    public static List<Eviction> read(PdClient client, List<String> schedulers) {
        return read(client, schedulers, scheduler -> {});
    }

    /** Like {@link #read(PdClient, List)}, and reports each scheduler whose stores are unknown. */
    public static List<Eviction> read(
            PdClient client, List<String> schedulers, Consumer<String> unknown) {
        List<Eviction> evictions = new ArrayList<>();
        for (String scheduler : schedulers) {
            List<Field> fields =
                    FIELDS.stream().filter(field -> field.scheduler().equals(scheduler)).toList();
            if (fields.isEmpty()) {
                continue;
            }
            SchedulerConfig config =
                    state(client, scheduler).map(LeaderEvictions::typed).orElse(null);
            if (config == null) {
                unknown.accept(scheduler);
                continue;
            }
            for (Field field : fields) {
                for (long store :
                        Objects.requireNonNullElse(field.stores.apply(config), List.<Long>of())) {
                    evictions.add(
                            new Eviction(Long.toUnsignedString(store), scheduler, field.cause()));
                }
            }
        }
        return evictions;
    }

    /**
     * Returns the stores of {@link #MANUAL}. Unlike {@link #read}, never takes a failure for an
     * empty list.
     *
     * @throws CtlException with {@link Reason#SCHEDULER_NOT_STARTED} while a new leader of
     *     pd-server has not started the scheduler. Adding a store then would replace the stored
     *     list
     */
    public static Set<Long> manual(PdClient client) {
        if (client.schedulers().contains(MANUAL)) {
            String body =
                    client.call("get the leader evictions", SchedulingApi.CONFIG.at(MANUAL)).body();
            List<Long> stores = Json.read(SchedulerConfig.class, body).rangeStores();
            return stores == null ? Set.of() : Set.copyOf(stores);
        }
        for (ConfigApi.StoredScheduler stored :
                client.get("get the settings", ConfigApi.SCHEDULE).schedulersV2()) {
            if (stored.type().equals("evict-leader") && !stored.disable()) {
                throw CtlException.refused(
                                "the new PD leader has not started " + MANUAL + " yet",
                                "try again when the regions have reported, usually within two"
                                        + " minutes")
                        .because(Reason.SCHEDULER_NOT_STARTED);
            }
        }
        return Set.of();
    }

    /** Adds a store to {@link #MANUAL}. */
    static void add(PdClient client, long store) {
        String id = Long.toUnsignedString(store);
        client.call(
                "evict the leaders of store " + id,
                SchedulingApi.ADD_SCHEDULER,
                new TreeMap<>(Map.of("name", MANUAL, "store_id", JsonNumber.unsigned(store))));
    }

    /** Removes a store from {@link #MANUAL}. */
    static void remove(PdClient client, long store) {
        String id = Long.toUnsignedString(store);
        client.call(
                "end the eviction of store " + id,
                SchedulingApi.REMOVE_SCHEDULER.at(MANUAL + "-" + id));
    }

    /**
     * Returns a running scheduler's settings with its evicted stores; empty if those are unknown.
     */
    public static Optional<Object> state(PdClient client, String scheduler) {
        Object shown = config(client, scheduler);
        boolean listsStores =
                FIELDS.stream()
                        .filter(field -> field.scheduler().equals(scheduler))
                        .limit(1)
                        .allMatch(
                                field -> shown != null && field.stores.apply(typed(shown)) != null);
        if (shown != null && listsStores) {
            return Optional.of(shown);
        }
        return Optional.ofNullable(
                Cancellation.orElse(
                        () ->
                                ServerProgram.of(client) == ServerProgram.PD_NODE
                                        ? shown
                                        : ClusterConfig.storedScheduler(
                                                client, client.members().clusterId(), scheduler),
                        null));
    }

    /** Returns what pdctl interprets of a scheduler's settings. */
    public static SchedulerConfig typed(Object config) {
        return Json.convert(SchedulerConfig.class, config);
    }

    private static Object config(PdClient client, String scheduler) {
        try {
            return ClusterConfig.scheduler(client, scheduler);
        } catch (CtlException e) {
            // The scheduler was just removed, or an older PD has no such endpoint for it.
            if (e.exit() == ExitCode.NOT_FOUND
                    || e.exit() == ExitCode.FAILED && !e.is(Reason.NOT_IN_BUNDLE)) {
                return null;
            }
            throw e;
        }
    }
}
