package org.pdtoolkit.ctl.model;

import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.text.Words;

/**
 * The stores that send heartbeats or hold peers, but of which PD has no record.
 *
 * @param tracked false for pd-server and pd-node 0.3.0, which do not report such stores
 * @param connected those of {@code ids} that send heartbeats
 */
public record UnregisteredStores(boolean tracked, List<Long> ids, List<Long> connected) {
    /** The store list, with the field for these stores even if there are none. */
    public static final String PATH = "/pd/api/v1/stores?unregistered";

    /** The remedy, as a sentence without its final period. */
    public static final String RESTART =
            "restart these TiKV processes, so that they register; each logs"
                    + " its store_id when it starts. If one has the address"
                    + " of a store that was removed after the backup, first run 'pdctl store"
                    + " delete --destroyed' for the removed store. Stop a store that was"
                    + " removed on purpose";

    private static final String FIELD = "unregistered_stores";

    /** Evaluates a response of the store list. */
    public static UnregisteredStores of(Object storeList) {
        List<?> all = Json.list(storeList, FIELD);
        return new UnregisteredStores(
                Json.field(storeList, FIELD) != null,
                all.stream().map(store -> JsonNumbers.unsigned(store, "id")).toList(),
                all.stream()
                        .filter(store -> Json.text(store, "connected").equals("true"))
                        .map(store -> JsonNumbers.unsigned(store, "id"))
                        .toList());
    }

    /**
     * Returns what a wait for a store that PD did not find is waiting for.
     *
     * @throws CtlException the given failure, unless the store is unregistered
     */
    public static String awaited(PdClient client, long id, CtlException failure) {
        if (failure.exit() != ExitCode.NOT_FOUND
                || !of(client.json("get the stores", PATH)).ids().contains(id)) {
            throw failure;
        }
        return "store "
                + Long.toUnsignedString(id)
                + " is unregistered; it registers when it restarts";
    }

    /** Describes the stores, of which there must be at least one. */
    public String finding() {
        return "PD has no record of "
                + Words.allStores(ids.stream().map(Long::toUnsignedString).toList())
                + ": joined after the backup that PD was restored from, or still running after its"
                + " tombstone was removed";
    }
}
