package org.pdtoolkit.member;

import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.HistoryFormat;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.member.loop.HistoryTracker;
import org.pdtoolkit.member.loop.NodeContext;
import org.pdtoolkit.member.peer.ForeignPeer;
import org.pdtoolkit.member.peer.Refusal;

/**
 * Makes this member refuse its clients while an older cluster, which has the better claim to this
 * address, keeps calling it (ADR 0015). The clients of that cluster would otherwise be served from
 * the wrong data. Nothing is stored, because a caller's address is not verified.
 *
 * <p>Call {@link #update} on the apply thread. The other methods are thread-safe.
 */
final class RivalCluster {
    private static final Logger LOG = LogManager.getLogger(RivalCluster.class);

    /** How long a call counts. Members dial a peer that has refused them every second. */
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Call(ForeignPeer caller, long nanos) {}

    private final NodeContext context;
    private final GroupState state;
    private final HistoryTracker history;
    private volatile Call latest;
    private volatile Runnable listener = () -> {};

    RivalCluster(NodeContext context, GroupState state, HistoryTracker history) {
        this.context = context;
        this.state = state;
        this.history = history;
    }

    /** Sets the listener that runs when the refusal begins or ends. It must not block. */
    void onChange(Runnable changed) {
        listener = changed;
    }

    void onForeignPeer(ForeignPeer peer) {
        HistoryStamp mine = state.stamp();
        // Without PD, no store will ever end the refusal, so a stranger must not cause it.
        boolean stranger = peer.reason() == Refusal.WRONG_CLUSTER && mine.pdClusterId() == 0;
        if (!peer.dialled()
                && (peer.stamp().hasOutlived(mine)
                        || (!stranger && mine.isBootstrappedAfter(peer.stamp())))) {
            latest = new Call(peer, context.now());
        }
    }

    /** Returns whether {@link #update} has anything to do. */
    boolean isDue() {
        return recentCaller() != null || state.rival().isPresent();
    }

    private ForeignPeer recentCaller() {
        Call call = latest;
        return call != null && context.now() - call.nanos() < CALL_NANOS ? call.caller() : null;
    }

    void update() {
        ForeignPeer caller = recentCaller();
        boolean refuses =
                caller != null
                        && (caller.stamp().hasOutlived(state.stamp()) || !history.hasStores());
        if (refuses == state.rival().isPresent()) {
            return;
        }
        if (refuses) {
            state.rival(describe(caller));
            LOG.error("refusing clients: {}", state.rival().orElseThrow());
        } else {
            state.rival(null);
            LOG.info("accepting clients: no older cluster claims this member's address");
        }
        listener.run();
    }

    private String describe(ForeignPeer caller) {
        return (caller.stamp().hasOutlived(state.stamp())
                        ? "this member was restored while its old cluster kept serving"
                        : "this member has bootstrapped a new cluster at the address of an old one")
                + " (history "
                + HistoryFormat.describe(caller.stamp().lineage().history())
                + ", calling from "
                + String.join(",", caller.urls())
                + "). Stop this member; with PD, 'pdctl recover' with the client URLs of all"
                + " members prints the steps. To keep the new cluster, stop the old members";
    }
}
