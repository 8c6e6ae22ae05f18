package org.pdtoolkit.placement.cluster;

import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.election.OwnerThreadKv;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Loads the cluster id from the KV store at startup, or creates it if it does not exist. A new id
 * has Unix seconds in the upper 32 bits and random bits in the lower 32.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
public final class ClusterIdLoader {
    private static final long NANOS_PER_MILLI = 1_000_000L;
    private static final long RETRY_NANOS = 200 * NANOS_PER_MILLI;
    private static final long MILLIS_PER_SECOND = 1_000;

    private final OwnerThreadKv kv;
    private final Consensus consensus;
    private final TimeSource time;
    private final LongSupplier entropy;
    private final EventSink events;
    private final LongConsumer known;

    private boolean running;
    private boolean asking;

    /** Incremented for every request; responses to older requests are ignored. */
    private long attempt;

    private long attemptRaftTerm;
    private long nextTryNanos = Long.MIN_VALUE;

    /**
     * Creates a loader.
     *
     * @param known callback that is called once with the cluster id, which is never 0
     */
    public ClusterIdLoader(
            OwnerThreadKv kv,
            Consensus consensus,
            TimeSource time,
            LongSupplier entropy,
            EventSink events,
            LongConsumer known) {
        this.kv = kv;
        this.consensus = consensus;
        this.time = time;
        this.entropy = entropy;
        this.events = events;
        this.known = known;
    }

    public void start() {
        running = true;
        tick();
    }

    public void stop() {
        running = false;
    }

    public void tick() {
        if (!running || consensus.leaderId() == 0) {
            return;
        }
        // A request to a dead Raft leader can hang until its timeout, so retry as soon as the Raft
        // term changes.
        boolean overtaken = asking && consensus.term() != attemptRaftTerm;
        if (overtaken || (!asking && time.monotonicNanos() >= nextTryNanos)) {
            asking = true;
            attemptRaftTerm = consensus.term();
            readId(++attempt);
        }
    }

    private void readId(long mine) {
        kv.read(
                KeyPath.CLUSTER_ID,
                (read, error) -> {
                    if (!running || mine != attempt) {
                        return;
                    }
                    if (error != null) {
                        retry(error.getMessage());
                    } else if (read.first() == null) {
                        create(mine);
                    } else {
                        accept(read.first());
                    }
                });
    }

    private void create(long mine) {
        long seconds = time.wallMillis() / MILLIS_PER_SECOND;
        long id = seconds << Integer.SIZE | entropy.getAsLong() >>> Integer.SIZE;
        kv.txn(
                List.of(Compare.absent(KeyPath.CLUSTER_ID)),
                List.of(Op.Put.of(KeyPath.CLUSTER_ID, Bytes.ofLong(id))),
                List.of(Op.Range.of(KeyPath.CLUSTER_ID)),
                (result, error) -> {
                    if (!running || mine != attempt) {
                        return;
                    }
                    if (error != null) {
                        retry(error.getMessage());
                    } else if (result.succeeded()) {
                        finish(id, true);
                    } else {
                        accept(((OpResult.Range) result.responses().get(0)).first());
                    }
                });
    }

    private void accept(KeyValue stored) {
        // Reject a stored id of 0 as well, because 0 means "unknown" in PD's protocol.
        if (stored.value().size() != Long.BYTES || stored.value().toLong() == 0) {
            retry("the stored cluster id is invalid: " + stored.value());
        } else {
            finish(stored.value().toLong(), false);
        }
    }

    private void finish(long id, boolean created) {
        running = false;
        events.accept(new PlacementEvent.ClusterIdentified(id, created));
        known.accept(id);
    }

    private void retry(String reason) {
        asking = false;
        nextTryNanos = time.monotonicNanos() + RETRY_NANOS;
        events.accept(new PlacementEvent.StoreRetry("loading the cluster id", reason));
    }
}
