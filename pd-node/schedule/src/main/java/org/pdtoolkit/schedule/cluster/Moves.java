package org.pdtoolkit.schedule.cluster;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Isolation;
import org.pdtoolkit.schedule.rule.LayoutJudge;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.RegionFit.RuleFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;

/** Selects the targets of a move that the {@link LayoutJudge} admits and no checker undoes. */
public final class Moves {
    private Moves() {}

    /** Returns whether the leader may go to another peer of the region. */
    public static boolean allowLeader(Cluster cluster, Region region, Store to) {
        LayoutJudge judge = LayoutJudge.of(cluster.stores(), Replicas.rules(cluster, region));
        return !judge.judge(region.peers(), to.id())
                .violations()
                .worseThan(judge.judge(region).violations());
    }

    /**
     * Returns whether a store may take over a peer, for the same rule and at no lower isolation
     * score. The store has no peer of the region, or an orphan.
     */
    public static boolean allowPeer(Cluster cluster, RegionFit fit, long from, Store to) {
        RuleFit served = fit.on(from);
        if (served == null || !served.rule().allows(to)) {
            return false;
        }
        Rule rule = served.rule();
        if (Isolation.gain(served.stores(), from, to, rule.locationLabels()) < 0
                || (fit.rules().size() > 1
                        && Isolation.gain(fit.neighbours(served), from, to, rule.locationLabels())
                                < 0)) {
            return false;
        }
        // Only a location that is in use can make the layout worse, so most targets need no search.
        if (!Isolation.shared(
                rule, to, served.stores().stream().filter(s -> s.id() != from).toList())) {
            return true;
        }
        List<Peer> after = new ArrayList<>(served.peers());
        after.replaceAll(p -> p.storeId() == from ? new Peer(0, to.id(), p.role(), false) : p);
        LayoutJudge judge = LayoutJudge.of(cluster.stores(), List.of(rule));
        return !judge.judge(after, 0)
                .violations()
                .worseThan(judge.judge(served.peers(), 0).violations());
    }
}
