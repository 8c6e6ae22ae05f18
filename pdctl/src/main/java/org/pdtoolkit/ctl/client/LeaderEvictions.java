package org.pdtoolkit.ctl.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Reads which stores the evict schedulers keep leaders away from. An original PD does not publish
 * the stores that every such scheduler has chosen; those are then missing.
 */
public final class LeaderEvictions {
    /**
     * A store whose leaders are evicted.
     *
     * @param cause a few words, such as "slow disk"
     */
    public record Eviction(String store, String scheduler, String cause) {}

    /** A field of a scheduler's configuration that lists stores. */
    private record Field(String scheduler, String name, String cause) {}

    private static final List<Field> FIELDS =
            List.of(
                    new Field("evict-leader-scheduler", "store-id-ranges", "added manually"),
                    new Field("evict-slow-store-scheduler", "evict-stores", "slow disk"),
                    new Field(
                            "evict-slow-store-scheduler",
                            "evicted-network-slow-stores",
                            "slow network"),
                    new Field(
                            "evict-slow-trend-scheduler",
                            "evict-by-trend-stores",
                            "rising latency"),
                    new Field("evict-stopping-store-scheduler", "evicted-stores", "shutting down"));

    private LeaderEvictions() {}

    /**
     * Returns the evictions.
     *
     * @param schedulers the names of the running schedulers
     */
    public static List<Eviction> read(PdClient client, List<String> schedulers) {
        List<Eviction> evictions = new ArrayList<>();
        for (String scheduler : schedulers) {
            List<Field> fields =
                    FIELDS.stream().filter(field -> field.scheduler().equals(scheduler)).toList();
            Object config = fields.isEmpty() ? null : config(client, scheduler);
            for (Field field : fields) {
                Iterable<?> stores =
                        Json.field(config, field.name()) instanceof Map<?, ?> byStore
                                ? byStore.keySet()
                                : Json.list(config, field.name());
                for (Object store : stores) {
                    evictions.add(new Eviction(String.valueOf(store), scheduler, field.cause()));
                }
            }
        }
        return evictions;
    }

    private static Object config(PdClient client, String scheduler) {
        String path = "/pd/api/v1/scheduler-config/" + scheduler + "/list";
        try {
            return Json.parse(client.get("get the settings of " + scheduler, path).body());
        } catch (CtlException e) {
            // The scheduler was just removed, or an older PD has no such endpoint for it.
            if (e.exit() == ExitCode.NOT_FOUND || e.exit() == ExitCode.FAILED) {
                return null;
            }
            throw e;
        }
    }
}
