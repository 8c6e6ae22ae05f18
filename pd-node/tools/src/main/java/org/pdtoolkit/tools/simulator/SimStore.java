package org.pdtoolkit.tools.simulator;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;

/** A simulated store. Other threads may call only {@link #alive} and {@link #takesQueries}. */
final class SimStore {
    /**
     * The address prefix that identifies simulated stores, which must never share a cluster with
     * real ones.
     */
    private static final String ADDRESS = "simulated-store-";

    /** A TiKV version that supports joint consensus and batch splits. */
    private static final String VERSION = "8.5.0";

    static final long ALIVE = Long.MAX_VALUE;

    final long id;

    /** The one-based number that identifies the store in flags and output. */
    final int number;

    final long capacityMib;

    /** The time at which the store stopped, or {@link #ALIVE} while it runs. */
    volatile long stoppedAt = ALIVE;

    /** The time since which the file store-N.stalled hangs the Raft loop, or {@link #ALIVE}. */
    long stalledAt = ALIVE;

    /** True for a TiFlash store, which PD gives only learners. */
    boolean tiflash;

    /** The time that the store needs from its start until it takes queries; 0 for TiKV. */
    long startMillis;

    /** The time from which the running store takes queries. */
    volatile long queriesFrom = Long.MIN_VALUE;

    /** The time at which the store last stopped, which a restart keeps. */
    long lastStop;

    /** The time until which the restarted store applies missed entries and reports itself busy. */
    long busyUntil = Long.MIN_VALUE;

    boolean slow;

    /** True while the file store-N.slow exists. */
    boolean slowByFile;

    /** True while the file store-N.full exists: other files take up all free disk space. */
    boolean full;

    /** True once PD has accepted a heartbeat and therefore shows the store as up. */
    boolean acknowledged;

    /** True if the store is a tombstone, whose data is lost. */
    boolean removed;

    /** MiB written by the store's peers since the last store heartbeat. */
    double written;

    /** MiB that the store's leaders have written for queries since the last store heartbeat. */
    double updated;

    /** MiB read since the last store heartbeat, by region id. */
    final Map<Long, Double> reads = new TreeMap<>();

    /** The Unix time of the last regular store heartbeat, or 0 before the first. */
    long lastHeartbeatSeconds;

    /** The time at which the store can start receiving the next snapshot. */
    long snapshotsUntil;

    /** The time at which the region heartbeat timers that began with a reconnect expire. */
    long regionTimersEnd = Long.MIN_VALUE;

    /** The Unix time at which the store last started. */
    long startSeconds = System.currentTimeMillis() / 1_000;

    /** True while a request for the GC safe point is in flight. */
    boolean pollingSafePoint;

    /** The highest GC safe point received since the store started. TiKV does not persist it. */
    private long safePoint;

    SimStore(long id, int number, long capacityMib) {
        this.id = id;
        this.number = number;
        this.capacityMib = capacityMib;
    }

    /** Applies the faults that files in the directory request. */
    void readFaults(Path dir, long now) {
        boolean stalled = Files.exists(dir.resolve("store-" + number + ".stalled"));
        stalledAt = stalled ? Math.min(stalledAt, now) : ALIVE;
        slowByFile = Files.exists(dir.resolve("store-" + number + ".slow"));
        full = Files.exists(dir.resolve("store-" + number + ".full"));
    }

    /** Returns whether the file store-N.restart exists, and deletes it. */
    boolean takeRestartRequest(Path dir) {
        Path file = dir.resolve("store-" + number + ".restart");
        try {
            return Files.exists(file) && Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new StoresException("cannot delete " + file + "; make the directory writable");
        }
    }

    /** Starts the store, whose peers have caught up at {@code caughtUpAt}. */
    void restart(long now, long caughtUpAt) {
        busyUntil = caughtUpAt;
        if (tiflash) {
            queriesFrom = Math.max(now + startMillis, caughtUpAt);
        }
        stoppedAt = ALIVE;
        startSeconds = System.currentTimeMillis() / 1_000;
        safePoint = 0;
    }

    /**
     * Takes the GC safe point from a response of PD.
     *
     * @throws StoresException if the safe point has decreased, on which TiKV panics
     */
    void onSafePoint(long received) {
        if (Long.compareUnsigned(received, safePoint) < 0) {
            throw new StoresException(
                    ("store %d received the GC safe point %s, which is below its current safe"
                                    + " point %s. TiKV panics on this")
                            .formatted(
                                    number,
                                    Long.toUnsignedString(received),
                                    Long.toUnsignedString(safePoint)));
        }
        safePoint = received;
    }

    boolean alive() {
        return stoppedAt == ALIVE;
    }

    boolean stalled() {
        return stalledAt != ALIVE;
    }

    /** Returns the time since which the store processes no Raft messages, or {@link #ALIVE}. */
    long unresponsiveSince() {
        return Math.min(stoppedAt, stalledAt);
    }

    boolean responds() {
        return unresponsiveSince() == ALIVE;
    }

    /** Returns whether the store takes queries. TiFlash sends heartbeats long before it does. */
    boolean takesQueries(long now) {
        return alive() && now >= queriesFrom;
    }

    static boolean simulated(Store store) {
        return store.getAddress().startsWith(ADDRESS);
    }

    /** Returns the store number from a simulated store's address. */
    static int number(Store store) {
        String address = store.getAddress();
        return Integer.parseInt(address.substring(ADDRESS.length(), address.indexOf(':')));
    }

    /** The metadata of a TiKV store. It has no status address, because it runs no status server. */
    static Store meta(long id, int number, Map<String, String> labels) {
        Store.Builder store =
                Store.newBuilder()
                        .setId(id)
                        .setAddress(ADDRESS + number + ":20160")
                        .setVersion(VERSION)
                        .setStartTimestamp(System.currentTimeMillis() / 1_000);
        labels.forEach((key, value) ->
                store.addLabels(StoreLabel.newBuilder().setKey(key).setValue(value)));
        return store.build();
    }
}
