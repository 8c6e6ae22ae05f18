package org.pdtoolkit.ctl.model;

import static org.pdtoolkit.ctl.client.PdClient.API;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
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
    private record Field(String scheduler, String name, String cause) {}

    /** The scheduler to which users add stores. */
    public static final String MANUAL = "evict-leader-scheduler";

    private static final List<Field> FIELDS =
            List.of(
                    new Field(MANUAL, "store-id-ranges", "added manually"),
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
            Object config = state(client, scheduler).orElse(null);
            if (config == null) {
                unknown.accept(scheduler);
            }
            for (Field field : fields) {
                Iterable<?> stores =
                        Json.field(config, field.name()) instanceof Map<?, ?> byStore
                                ? byStore.keySet()
                                : Fields.listOrEmpty(config, field.name());
                for (Object store : stores) {
                    evictions.add(new Eviction(String.valueOf(store), scheduler, field.cause()));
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
        if (client.json("get the schedulers", API + "schedulers") instanceof List<?> running
                && running.contains(MANUAL)) {
            String path = API + "scheduler-config/" + MANUAL + "/list";
            Object config = client.json("get the leader evictions", path);
            return Json.field(config, "store-id-ranges") instanceof Map<?, ?> stores
                    ? stores.keySet().stream()
                            .map(id -> Long.parseUnsignedLong(id.toString()))
                            .collect(Collectors.toSet())
                    : Set.of();
        }
        Object settings = client.json("get the settings", API + "config/schedule");
        for (Object stored : Fields.listOrEmpty(settings, "schedulers-v2")) {
            if (Json.text(stored, "type").equals("evict-leader")
                    && !Fields.flagOrFalse(stored, "disable")) {
                throw new CtlException(
                                ExitCode.REFUSED,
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
        client.post(
                "evict the leaders of store " + id,
                API + "schedulers",
                "{\"name\":\"" + MANUAL + "\",\"store_id\":" + id + "}");
    }

    /** Removes a store from {@link #MANUAL}. */
    static void remove(PdClient client, long store) {
        String id = Long.toUnsignedString(store);
        client.delete("end the eviction of store " + id, API + "schedulers/" + MANUAL + "-" + id);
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
                        .allMatch(field -> Json.field(shown, field.name()) != null);
        if (shown != null && listsStores) {
            return Optional.of(shown);
        }
        return Optional.ofNullable(
                Cancellation.orElse(
                        () ->
                                ServerProgram.of(client) == ServerProgram.PD_NODE
                                        ? shown
                                        : ClusterConfig.storedScheduler(
                                                client,
                                                Members.read(client).clusterId(),
                                                scheduler),
                        null));
    }

    private static Object config(PdClient client, String scheduler) {
        String path = "/pd/api/v1/scheduler-config/" + scheduler + "/list";
        try {
            return ClusterConfig.parse(client.get("get the settings of " + scheduler, path).body());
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
