package org.pdtoolkit.ctl.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.api.StoreApi.UnregisteredStore;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.text.Words;

/**
 * The stores that send heartbeats or hold peers, but of which PD has no record.
 *
 * @param tracked false for pd-server, which does not report such stores
 * @param connected those of {@code ids} that send heartbeats
 * @param sources the IP addresses that the heartbeats come from, by store id, where known
 */
public record UnregisteredStores(
        boolean tracked, List<Long> ids, List<Long> connected, Map<Long, String> sources) {
    /** The store list, with the field for these stores even if there are none. */
    public static final Route<StoreApi.Stores> ROUTE = StoreApi.STORES.query("unregistered");

    /** The remedy, as a sentence without its final period. */
    public static final String RESTART =
            "restart these TiKV processes, so that they register; each logs"
                    + " its store_id when it starts. If one has the address"
                    + " of a store that was removed after the backup, first run 'pdctl store"
                    + " delete --destroyed' for the removed store. Stop a store that was"
                    + " removed on purpose. Restart TiFlash write nodes first: TiFlash"
                    + " deletes the data in S3 of a store that PD does not list";

    /** Matches the ways in which PD's endpoints and pdctl say that they do not know a store. */
    private static final Pattern UNKNOWN_STORE =
            Pattern.compile("(?i)store\\b.*(not found|not exist)|no such store|invalid store id");

    public UnregisteredStores(boolean tracked, List<Long> ids, List<Long> connected) {
        this(tracked, ids, connected, Map.of());
    }

    /** Evaluates a response of the store list. */
    public static UnregisteredStores of(StoreApi.Stores list) {
        List<UnregisteredStore> all = list.unregistered();
        Map<Long, String> sources = new HashMap<>();
        all.forEach(store -> sources.put(store.id(), store.sourceAddress()));
        sources.values().removeIf(String::isEmpty);
        return new UnregisteredStores(
                list.unregisteredStores() != null,
                all.stream().map(UnregisteredStore::id).toList(),
                all.stream()
                        .filter(UnregisteredStore::connected)
                        .map(UnregisteredStore::id)
                        .toList(),
                sources);
    }

    /**
     * Returns the failure of a command, corrected if it denies a store that is only unregistered.
     * The exit code stays the same.
     */
    public static CtlException clarify(Supplier<PdClient> client, CtlException failure) {
        String message = Objects.toString(failure.getMessage(), "");
        if (failure.exit() == ExitCode.USAGE || !UNKNOWN_STORE.matcher(message).find()) {
            return failure;
        }
        UnregisteredStores all =
                Cancellation.orElse(
                        () -> of(client.get().get("get the stores", ROUTE)),
                        new UnregisteredStores(false, List.of(), List.of()));
        List<String> words = List.of(message.split("[\\s,;]+|: ", -1));
        List<Long> named =
                all.ids.stream().filter(id -> words.contains(Long.toUnsignedString(id))).toList();
        return named.isEmpty()
                ? failure
                : failure.reworded(
                        failure.exit(),
                        "this command cannot use the unregistered "
                                + all.names(named)
                                + ": PD has no record, as after a restore from an older backup",
                        "restart that TiKV on its host, so that it registers; it keeps its data");
    }

    /** Names the stores with their addresses: {@code store 7 (heartbeats from 10.0.1.7)}. */
    public String names() {
        return names(ids);
    }

    private String names(List<Long> stores) {
        return Words.allStores(stores.stream().map(this::withSource).toList());
    }

    private String withSource(long id) {
        return Long.toUnsignedString(id)
                + (sources.containsKey(id) ? " (heartbeats from " + sources.get(id) + ")" : "");
    }

    /**
     * Returns what a wait for a store that PD did not find is waiting for.
     *
     * @throws CtlException the given failure, unless the store is unregistered
     */
    public static String awaited(PdClient client, long id, CtlException failure) {
        if (failure.exit() != ExitCode.NOT_FOUND
                || !of(client.get("get the stores", ROUTE)).ids().contains(id)) {
            throw failure;
        }
        return "store "
                + Long.toUnsignedString(id)
                + " is unregistered; it registers when it restarts";
    }

    /** Describes the stores, of which there must be at least one. */
    public String finding() {
        return "PD has no record of "
                + names()
                + ": joined after the backup that PD was restored from, or still running after its"
                + " tombstone was removed";
    }
}
