package org.pdtoolkit.member.loop;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.raft.Status;
import org.pdtoolkit.raft.tracker.ProgressState;

/**
 * The followers that receive a snapshot, or the entries after it. The leader keeps its log for
 * them, or each snapshot would be outdated on arrival. Use only on the consensus thread.
 */
final class CatchUps {
    static final long NONE = Long.MAX_VALUE;
    private static final long NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    private record CatchUp(long snapshotIndex, long sinceNanos) {}

    private Map<Long, CatchUp> followers = Map.of();

    /**
     * Returns the highest index up to which the log can be compacted for all, or {@link #NONE}.
     *
     * @param compacted the index of the last compacted entry; a follower before it needs another
     *     snapshot anyway
     * @param caughtUpIndex the index at which a follower has caught up
     */
    long update(
            List<Status.PeerProgress> peers, long compacted, long caughtUpIndex, long nowNanos) {
        Map<Long, CatchUp> current = new HashMap<>();
        long needed = NONE;
        for (Status.PeerProgress peer : peers) {
            CatchUp known = followers.get(peer.id());
            if (peer.state() == ProgressState.SNAPSHOT
                    && (known == null || known.snapshotIndex() != peer.pendingSnapshot())) {
                known = new CatchUp(peer.pendingSnapshot(), nowNanos);
            }
            // After a failed snapshot, the next index goes back.
            if (known == null
                    || peer.next() <= known.snapshotIndex()
                    || peer.match() >= Math.max(caughtUpIndex, known.snapshotIndex())) {
                continue;
            }
            current.put(peer.id(), known);
            long reached = Math.max(peer.match(), known.snapshotIndex());
            if (reached >= compacted && nowNanos - known.sinceNanos() < NANOS_MAX) {
                needed = Math.min(needed, reached);
            }
        }
        followers = current;
        return needed;
    }
}
