package org.pdtoolkit.schedule.checker;

import java.util.Comparator;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;

/**
 * How soon a region needs a new peer; the most urgent sorts first. It is computed from the peers
 * and the replica counts alone, which is much cheaper than matching the placement rules.
 *
 * @param spare for {@link Need#VOTER}, how many more voters may fail without an outage
 * @param live for {@link Need#VOTER}, the number of working voters
 * @param due the number of peers to replace
 * @param retried whether an earlier search found no repair, and the region has not changed since
 */
record Urgency(Need need, int spare, int live, int due, boolean retried)
        implements Comparable<Urgency> {
    /** What a region needs, in the order of repair. */
    enum Need {
        /** The region has fewer working voters than its rules require. */
        VOTER,
        /** The region has enough working voters, but another peer is missing or has failed. */
        LEARNER,
        /** All peers work, but one is on an Offline store. */
        DRAIN,
        /** No peer is due to be added or replaced. The region may still be moved or merged. */
        NONE,
        /** The region seems to have no quorum, so its operator would probably not progress. */
        QUORUM
    }

    static final Urgency NONE = new Urgency(Need.NONE, 0, 0, 0, false);

    private static final Comparator<Urgency> ORDER =
            Comparator.comparing(Urgency::need)
                    .thenComparingInt(Urgency::spare)
                    .thenComparingInt(Urgency::live)
                    .thenComparing(Urgency::retried)
                    .thenComparingInt(urgency -> -urgency.due);

    static Urgency of(Cluster cluster, Region region) {
        int wantedVoters = 0;
        int wanted = 0;
        for (Rule rule : Replicas.rules(cluster, region)) {
            wanted += rule.count();
            wantedVoters += rule.role() == Rule.Role.LEARNER ? 0 : rule.count();
        }
        int voters = 0;
        int due = 0;
        for (Peer peer : region.peers()) {
            Store store = cluster.stores().get(peer.storeId());
            boolean replace =
                    store == null
                            ? !Replicas.awaitsRegistration(cluster, region, peer)
                            : !store.up() || Replicas.lost(cluster, region, peer);
            due += replace ? 1 : 0;
            voters += peer.isLearner() ? 0 : 1;
        }
        if (due == 0 && voters >= wantedVoters && region.peers().size() >= wanted) {
            return NONE;
        }
        int live = 0;
        int working = 0;
        for (Peer peer : region.peers()) {
            boolean works = !Replicas.failed(cluster, region, peer);
            live += works && !peer.isLearner() ? 1 : 0;
            working += works ? 1 : 0;
        }
        int spare = live - (voters / 2 + 1);
        if (spare < 0) {
            return new Urgency(Need.QUORUM, 0, 0, 0, false);
        }
        if (live < Math.max(wantedVoters, voters)) {
            return new Urgency(Need.VOTER, spare, live, due, false);
        }
        boolean complete = working >= Math.max(wanted, region.peers().size());
        return new Urgency(complete ? Need.DRAIN : Need.LEARNER, 0, 0, due, false);
    }

    Urgency retry() {
        return new Urgency(need, spare, live, due, true);
    }

    /** Returns whether the region needs a peer and can get one. */
    boolean repairable() {
        return need.compareTo(Need.NONE) < 0;
    }

    /** Returns whether one more failure would make the region unavailable. */
    boolean critical() {
        return need == Need.VOTER && spare == 0;
    }

    @Override
    public int compareTo(Urgency other) {
        return ORDER.compare(this, other);
    }
}
