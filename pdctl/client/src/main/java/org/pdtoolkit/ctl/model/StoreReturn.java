package org.pdtoolkit.ctl.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * The condition that stores run and have caught up.
 *
 * <p>A store's state proves nothing, because it stays Up for 20 s after a power loss. A new start
 * time is not enough either: TiKV registers before it opens its regions. So a heartbeat must arrive
 * after the new start time was seen. No clock of one host is compared with that of another.
 */
public final class StoreReturn {
    /** The flag with which a TiFlash store counts as back if its status cannot be read. */
    public static final String ACCEPTING_FLAG = "--allow-unknown-tiflash";

    public static final String UNKNOWN_HINT =
            "open TiFlash's status port to this host, or pass " + ACCEPTING_FLAG;

    private record Sighting(long startTime, long lastHeartbeat) {}

    private final PdClient client;
    private final StoreMaintenance maintenance;
    private final List<Long> stores;
    private final Map<Long, Long> previousStarts;
    private final Map<Long, Sighting> firstSeen = new HashMap<>();
    private boolean acceptsUnknown;
    private boolean cannotTell;

    /**
     * Creates the condition.
     *
     * @param previousStarts the start times before the restart, for the stores that must restart
     */
    public StoreReturn(
            PdClient client,
            StoreMaintenance maintenance,
            List<Long> stores,
            Map<Long, Long> previousStarts) {
        this.client = client;
        this.maintenance = maintenance;
        this.stores = stores;
        this.previousStarts = previousStarts;
    }

    /** Sets whether a TiFlash store counts as back if its status cannot be read. */
    public StoreReturn acceptingUnknownTiflash(boolean accept) {
        acceptsUnknown = accept;
        return this;
    }

    /**
     * Refuses the restart of running TiFlash stores whose return could not be seen.
     *
     * @throws CtlException with {@link ExitCode#REFUSED}
     */
    public static void requireObservable(PdClient client, List<StoreStatus> stores) {
        List<StoreStatus> tiflash =
                stores.stream().filter(one -> one.info().tiflash() && !one.isSilent()).toList();
        for (TiflashStatus status :
                ParallelReads.map(tiflash, one -> TiflashStatus.read(client.connection(), one))) {
            if (!status.known()) {
                throw CtlException.refused(status.problem(), UNKNOWN_HINT);
            }
        }
    }

    /** Returns why the first store is not back, or an empty string if all are. */
    public String missing() {
        Map<Long, StoreStatus> all = StoreStatus.readAll(client);
        List<StoreStatus> wanted = stores.stream().map(id -> StoreStatus.require(all, id)).toList();
        // Check all stores first, so that their heartbeats are awaited at the same time.
        for (String reason : wanted.stream().map(this::whyNotRunning).toList()) {
            if (!reason.isEmpty()) {
                return reason;
            }
        }
        for (StoreStatus store : wanted) {
            String reason = maintenance.whyBehind(store);
            if (!reason.isEmpty()) {
                return reason;
            }
        }
        return "";
    }

    private String whyNotRunning(StoreStatus store) {
        if (Long.valueOf(store.startTime()).equals(previousStarts.get(store.id()))) {
            return store.name() + " has not restarted: its start time is unchanged";
        }
        Sighting first = firstSeen.get(store.id());
        if (first == null || first.startTime() != store.startTime()) {
            first = new Sighting(store.startTime(), store.lastHeartbeat());
            firstSeen.put(store.id(), first);
        }
        if (store.isSilent()) {
            return store.name() + " sends no heartbeats";
        }
        if (store.lastHeartbeat() <= first.lastHeartbeat()) {
            return store.name() + " has not sent a new heartbeat yet";
        }
        if (store.isBusy() || !store.info().tiflash()) {
            return store.isBusy() ? store.name() + " is busy applying logs" : "";
        }
        TiflashStatus status = TiflashStatus.read(client.connection(), store);
        cannotTell = !status.known();
        return status.known() || !acceptsUnknown ? status.problem() : "";
    }

    /** Returns whether the last TiFlash status that was asked for could not be read. */
    public boolean cannotTell() {
        return cannotTell;
    }
}
