package org.pdtoolkit.member.loop;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.raft.RaftNode;
import org.pdtoolkit.raft.ReadState;

/**
 * Batches linearizable reads: all reads of one loop iteration share one read-index request.
 *
 * <p>Not thread-safe; use only on the consensus thread.
 */
final class ReadRounds {
    /** One read-index request and the reads that wait for it. */
    record Round(long sentNanos, List<CompletableFuture<Void>> waiting) {}

    private final NodeContext context;
    private final RaftNode raft;
    private final List<CompletableFuture<Void>> reads = new ArrayList<>();
    private final Map<Long, Round> rounds = new LinkedHashMap<>();

    /**
     * Requests that were repeated. Their responses still count, or no read could complete while
     * round trips take longer than the retry interval.
     */
    private final Map<Long, Round> overdue = new LinkedHashMap<>();

    /**
     * The id of the next read-index request. Starts at a random value, so that a late response from
     * before a restart cannot match a new request.
     */
    private long nextRound;

    ReadRounds(NodeContext context, RaftNode raft) {
        this.context = context;
        this.raft = raft;
        this.nextRound = context.random().nextLong();
    }

    void add(CompletableFuture<Void> read) {
        reads.add(read);
    }

    /** Sends one read-index request for all reads added since the last call. */
    void flush() {
        if (!reads.isEmpty()) {
            start(new ArrayList<>(reads));
            reads.clear();
        }
    }

    private void start(List<CompletableFuture<Void>> waiting) {
        long id = ++nextRound;
        rounds.put(id, new Round(context.now(), waiting));
        raft.readIndex(ByteBuffer.allocate(Long.BYTES).putLong(id).array());
    }

    /**
     * Retries the reads of read-index requests that are older than half an election timeout and may
     * have been lost.
     */
    void retryStale() {
        long now = context.now();
        long timeout = context.options().electionTimeoutMillis() * 500_000L;
        overdue.values()
                .removeIf(round -> round.waiting().stream().allMatch(CompletableFuture::isDone));
        Iterator<Map.Entry<Long, Round>> oldestFirst = rounds.entrySet().iterator();
        while (oldestFirst.hasNext()) {
            Map.Entry<Long, Round> entry = oldestFirst.next();
            Round round = entry.getValue();
            if (now - round.sentNanos() < timeout) {
                break;
            }
            countStale(round);
            round.waiting().stream().filter(read -> !read.isDone()).forEach(reads::add);
            overdue.put(entry.getKey(), round);
            oldestFirst.remove();
        }
    }

    private void countStale(Round round) {
        context.timings().slowReadIndexes().increment();
        context.timings()
                .failedReads()
                .add(
                        round.waiting().stream()
                                .filter(read ->
                                        read.isCompletedExceptionally() && !read.isCancelled())
                                .count());
    }

    /**
     * Removes and returns the pending read-index request that {@code read} responds to, or {@code
     * null} if it is unknown or was dropped.
     */
    Round takeRound(ReadState read) {
        if (read.context().length != Long.BYTES) {
            return null;
        }
        long id = ByteBuffer.wrap(read.context()).getLong();
        Round round = rounds.remove(id);
        return round != null ? round : overdue.remove(id);
    }
}
