package org.pdtoolkit.schedule.operator;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LayoutJudge;
import org.pdtoolkit.schedule.rule.LayoutJudge.Standing;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.Violations;

/**
 * What an operator does to a region's standing under its placement rules.
 *
 * @param after the violations of the final layout, with the worst of the possible leaders
 * @param allowed whether PD may run the operator on its own: the layout gets no worse, or no worse
 *     than it must so that the leader leaves a store that takes no leaders. It also gives up no
 *     healthy voter unless enough live ones remain
 */
public record LayoutChange(Violations before, Violations after, boolean allowed) {
    /** The change of an operator to which no placement rule applies. */
    static final LayoutChange NONE = new LayoutChange(Violations.NONE, Violations.NONE, true);

    /** Judges the final peers, with the leader on each of the given stores. */
    static LayoutChange of(
            Cluster cluster,
            Region region,
            LayoutJudge judge,
            Collection<Peer> peers,
            List<Long> leaders) {
        Violations before = judge.judge(region).violations();
        Violations after = Violations.NONE;
        for (long leader : leaders) {
            Violations one = judge.judge(peers, leader).violations();
            after = one.worseThan(after) ? one : after;
        }
        boolean loses =
                losesVoter(judge, region, peers, standing -> standing == Standing.SOUND)
                        && losesVoter(judge, region, peers, standing -> standing != Standing.GONE);
        return new LayoutChange(
                before,
                after,
                !loses && (!after.worseThan(before) || evacuates(cluster, region, judge, after)));
    }

    /**
     * Returns whether fewer such voters remain, in any location, than there were and the rules ask
     * for.
     */
    private static boolean losesVoter(
            LayoutJudge judge, Region region, Collection<Peer> peers, Predicate<Standing> counts) {
        Predicate<Peer> voter =
                peer -> !peer.isLearner() && counts.test(judge.standings().apply(peer));
        long left = peers.stream().filter(voter).count();
        return left < region.peers().stream().filter(voter).count()
                && left
                        < judge.rules().stream()
                                .filter(rule -> rule.role() != Rule.Role.LEARNER)
                                .mapToInt(Rule::count)
                                .sum();
    }

    private static boolean evacuates(
            Cluster cluster, Region region, LayoutJudge judge, Violations after) {
        List<Long> others = Replicas.leaderCandidates(cluster, region);
        if (others.isEmpty() || others.contains(region.leaderStoreId())) {
            return false;
        }
        long best = judge.bestLeaders(region.peers(), others).get(0);
        return !after.worseThan(judge.judge(region.peers(), best).violations());
    }

    public boolean improves() {
        return allowed && before.worseThan(after);
    }

    /** Returns the warning for an operator that is not {@link #allowed}. */
    public String warning() {
        return "the operator breaks the placement rules: it leaves "
                + (after.worseThan(before) ? after.text() : "too few healthy voters");
    }
}
