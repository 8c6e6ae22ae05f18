package org.pdtoolkit.member;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.HistoryFormat;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.loop.NodeContext;
import org.pdtoolkit.member.peer.ForeignPeer;
import org.pdtoolkit.member.peer.Refusal;
import org.pdtoolkit.member.start.StopMarker;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * Lists and logs the peers of other clusters and histories, and stops this member when it meets its
 * successor. ADR 0015 explains which successors may stop a member. Thread-safe.
 */
final class ForeignPeers {
    private static final Logger LOG = LogManager.getLogger(ForeignPeers.class);
    private static final int PEERS_MAX = 64;
    private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long a peer stays listed. Members dial a peer that refused them every second. */
    private static final long LISTED_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The number of election timeouts without a leader that count as a loss of the quorum. */
    private static final int OUTAGE_ELECTIONS = 5;

    private record Encounter(ForeignPeer peer, long nanos, long loggedNanos) {}

    private final NodeContext context;
    private final Path outlivedFile;
    private final GroupState state;
    private final Membership membership;
    private final RemovalShutdown removal;
    private final Map<Long, Encounter> encounters = new TreeMap<>(Long::compareUnsigned);

    /** The wall-clock time since which this member has had a leader without an outage. */
    private long ledSinceMillis = Long.MAX_VALUE;

    private long lastLedNanos;
    private String outlived;
    private boolean outlivedUnsaved;

    ForeignPeers(
            NodeContext context,
            Path dataDir,
            GroupState state,
            Membership membership,
            RemovalShutdown removal) {
        this.context = context;
        this.outlivedFile = dataDir.resolve(StopMarker.OUTLIVED_FILE);
        this.state = state;
        this.membership = membership;
        this.removal = removal;
        try {
            outlived = Files.exists(outlivedFile) ? Files.readString(outlivedFile).strip() : "";
        } catch (IOException e) {
            LOG.warn("cannot read {}: {}", outlivedFile, e.toString());
            outlived = "";
        }
    }

    /**
     * Returns the peers that were refused in the last few seconds, in id order, and then the
     * members that have stopped because this leader lacks their entries.
     */
    synchronized List<ForeignPeer> list() {
        long now = context.now();
        Stream<ForeignPeer> refused =
                encounters.values().stream()
                        .filter(encounter -> now - encounter.nanos() < LISTED_NANOS)
                        .map(Encounter::peer);
        Stream<Member> diverged =
                membership.members().stream().filter(member -> state.hasOverruled(member.id()));
        return Stream.concat(refused, diverged.map(this::diverged)).toList();
    }

    private ForeignPeer diverged(Member member) {
        return new ForeignPeer(
                member.id(), member.peerUrls(), state.stamp(), Refusal.DIVERGED, true);
    }

    synchronized void onForeignPeer(ForeignPeer peer) {
        long now = context.now();
        encounters.values().removeIf(encounter -> now - encounter.nanos() >= LISTED_NANOS);
        Encounter before = encounters.get(peer.id());
        boolean log = before == null || now - before.loggedNanos() >= LOG_NANOS;
        if (before != null || encounters.size() < PEERS_MAX) {
            encounters.put(peer.id(), new Encounter(peer, now, log ? now : before.loggedNanos()));
            if (log) {
                log(peer);
            }
        }
        if (peer.dialled() && peer.stamp().supersedes(state.stamp())) {
            onSuccessor(peer, now);
        }
    }

    private void onSuccessor(ForeignPeer peer, long now) {
        History successor = peer.stamp().lineage().history();
        String id = Long.toUnsignedString(successor.id());
        String met =
                "history "
                        + HistoryFormat.describe(successor)
                        + " at "
                        + String.join(",", peer.urls());
        if (peer.reason() == Refusal.REMOVED) {
            removal.onSuperseded("was removed from the cluster, which continues as " + met);
        } else if (!hasOutage(now) && ledSinceMillis < successor.startedMillis()) {
            // Without a leader, a later encounter shows whether this is an election or an outage.
            if (state.softState().leader() != 0) {
                outlivedUnsaved |= !outlived.equals(id);
                outlived = id;
                state.updateStamp(stamp -> stamp.withOutlived(successor.id()));
            }
        } else if (!outlived.equals(id)) {
            removal.onSuperseded("holds data that was replaced by " + met);
        } else if (!hasOutage(now) && anyPeerHasOutlived(peer.stamp())) {
            // The cluster has kept serving through this member's restart. After a stop of all
            // members no peer says so, because the administrator may have kept the restore.
            state.updateStamp(stamp -> stamp.withOutlived(successor.id()));
        }
    }

    private boolean anyPeerHasOutlived(HistoryStamp restore) {
        return membership.members().stream()
                .map(member -> state.peerStamp(member.id()))
                .anyMatch(stamp -> stamp != null && stamp.hasOutlived(restore));
    }

    private boolean hasOutage(long now) {
        long limit = OUTAGE_ELECTIONS * context.options().electionTimeoutMillis() * 1_000_000L;
        return ledSinceMillis == Long.MAX_VALUE || now - lastLedNanos > limit;
    }

    /** Tracks whether this member has a leader. Called on the timer thread. */
    void poll() {
        String unsaved;
        synchronized (this) {
            long now = context.now();
            if (hasOutage(now) && state.stamp().outlivedId() != 0) {
                state.updateStamp(stamp -> stamp.withOutlived(0));
            }
            if (state.softState().leader() != 0) {
                if (hasOutage(now)) {
                    ledSinceMillis = context.environment().wallMillis();
                }
                lastLedNanos = now;
            }
            unsaved = outlivedUnsaved ? outlived : null;
            outlivedUnsaved = false;
        }
        if (unsaved != null) {
            try {
                DurableFiles.replace(outlivedFile, unsaved.getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                LOG.warn("cannot write {}: {}", outlivedFile, e.toString());
            }
        }
    }

    private void log(ForeignPeer peer) {
        LOG.error(
                "{}: peer={} url={} reason=\"{}\" peer_history=\"{}\" own_history=\"{}\""
                        + " hint=\"{}\"",
                peer.dialled() ? "peer rejected this member" : "peer connection refused",
                membership.nameOf(peer.id()),
                String.join(",", peer.urls()),
                peer.reason().describe(),
                describe(peer.stamp()),
                describe(state.stamp()),
                hint(peer, state.stamp()));
    }

    private static String describe(HistoryStamp stamp) {
        return stamp.lineage().hasBegun() || stamp.isPending()
                ? HistoryFormat.describe(stamp.lineage().history())
                : "unknown";
    }

    private static String hint(ForeignPeer peer, HistoryStamp mine) {
        HistoryStamp theirs = peer.stamp();
        if (mine.supersedes(theirs) && !theirs.hasOutlived(mine)) {
            return "the peer holds the predecessor of this member's data; stop it, and run 'pdctl"
                    + " recover' for the steps to add it again";
        }
        if (theirs.supersedes(mine)) {
            return "this member holds the predecessor of the peer's data, and only one of the two"
                    + " clusters may serve; run 'pdctl recover' with the client URLs of all"
                    + " members";
        }
        if (peer.reason() == Refusal.DATA_LOST) {
            return "the member whose history has not begun was wiped or restored again; add it"
                    + " again with 'pd-node storage repair --force', or restore all members";
        }
        if (mine.lineage().origin() == History.Origin.RESTORE
                && theirs.lineage().origin() == History.Origin.RESTORE) {
            return "the members come from different restores; restore each member whose history"
                    + " has not begun from the same file and with the same options as the others";
        }
        String recover =
                "do not delete either data dir; run 'pdctl recover' with the client URLs of all"
                        + " members to see which data to keep";
        return peer.reason() == Refusal.WRONG_CLUSTER || peer.reason() == Refusal.WRONG_MEMBER
                ? "check --initial-cluster and --initial-cluster-token; if they are right, "
                        + recover
                : recover;
    }
}
