package org.pdtoolkit.tools.simulator;

import java.util.Map;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;

/** A simulated store. Thread: that of the simulated stores. */
final class SimStore {
    /** Tells simulated stores from real ones, which must never meet in one cluster. */
    private static final String ADDRESS = "simulated-store-";

    /** Recent enough for joint consensus and batches of splits. */
    private static final String VERSION = "8.5.0";

    static final long ALIVE = Long.MAX_VALUE;

    final long id;

    /** Counted from 1, as people name it. */
    final int number;

    final long capacityMib;

    /** When it stopped; {@link #ALIVE} while it runs. */
    long stoppedAt = ALIVE;

    boolean slow;

    /** PD has answered a heartbeat, so it shows the store as up. */
    boolean answered;

    /** PD has removed it for good; what it had is lost. */
    boolean removed;

    /** MiB that all its peers have written since the last heartbeat. */
    double written;

    /** Unix time of that heartbeat; 0 before the first. */
    long heardOfSeconds;

    /** When it can begin to take in the next snapshot. */
    long snapshotsUntil;

    SimStore(long id, int number, long capacityMib) {
        this.id = id;
        this.number = number;
        this.capacityMib = capacityMib;
    }

    boolean alive() {
        return stoppedAt == ALIVE;
    }

    static boolean simulated(Store store) {
        return store.getAddress().startsWith(ADDRESS);
    }

    /** The number in the address of a simulated store. */
    static int number(Store store) {
        String address = store.getAddress();
        return Integer.parseInt(address.substring(ADDRESS.length(), address.indexOf(':')));
    }

    /** The store's metadata. It has no status address, because it runs no status server. */
    static Store meta(long id, int number, Map<String, String> labels) {
        Store.Builder store =
                Store.newBuilder()
                        .setId(id)
                        .setAddress(ADDRESS + number + ":20160")
                        .setVersion(VERSION)
                        .setStartTimestamp(System.currentTimeMillis() / 1_000);
        labels.forEach(
                (key, value) ->
                        store.addLabels(StoreLabel.newBuilder().setKey(key).setValue(value)));
        return store.build();
    }
}
