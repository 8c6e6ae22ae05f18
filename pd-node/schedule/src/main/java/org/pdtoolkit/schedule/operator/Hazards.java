package org.pdtoolkit.schedule.operator;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.option.Feature;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Quorum;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.replication.SiteReplication;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.StoreAssessment.State;

/**
 * Safety checks for commands. Operators are safe when they are built, but stores can fail and
 * leaders can move while an operator runs, so each command is checked again before it is sent.
 * Stores reject most unsafe commands themselves, but the operator would then keep resending the
 * command until it ends.
 */
public final class Hazards {
    /** The harm that a command could cause. */
    public enum Hazard {
        /** Too few of the remaining voters are reachable, so the region could not commit writes. */
        LOSES_QUORUM("the region would lose its quorum"),
        /** A voter would be removed before its replacement is in place. */
        LOSES_REPLICA("a voter would be removed before its replacement is added"),
        /** The region would have no leader until the next election. */
        LOSES_LEADER("the leader would be removed or demoted");

        private final String text;

        Hazard(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    private Hazards() {}

    /**
     * Returns the first hazard that the command would cause, or null if the command is safe. {@code
     * LOSES_QUORUM} is not reported for a region that already has no quorum.
     *
     * @param votersMin the minimum number of voters that must remain; see {@link #votersMin}
     */
    public static Hazard of(Cluster cluster, Region region, Command.Action action, int votersMin) {
        return of(cluster, region, action, votersMin, peer -> region.isPending(peer.id()));
    }

    /**
     * Returns whether an unsafe command would be safe if the pending peers on running stores had
     * caught up. A new TiKV leader reports healthy followers as pending until they have answered
     * it.
     */
    static boolean onlyPending(
            Cluster cluster, Region region, Command.Action action, int votersMin) {
        Predicate<Peer> lagging =
                peer -> region.isPending(peer.id()) && !cluster.assess(peer.storeId()).connected();
        return of(cluster, region, action, votersMin, lagging) == null;
    }

    private static Hazard of(
            Cluster cluster,
            Region region,
            Command.Action action,
            int votersMin,
            Predicate<Peer> lagging) {
        List<Command.PeerChange> changes = changes(action);
        if (changes == null) {
            return null;
        }
        List<Peer> then = changes.isEmpty() ? outOfJoint(region) : changed(region, changes);
        if (losesLeader(region, then)) {
            return Hazard.LOSES_LEADER;
        }
        int before = count(region.peers(), Hazards::isNewVoter);
        int after = count(then, Hazards::isNewVoter);
        if (after < before && after < votersMin) {
            return Hazard.LOSES_REPLICA;
        }
        Predicate<Peer> healthy = peer -> region.down(peer.id()) == null && !lagging.test(peer);
        Predicate<Peer> reachable = healthy.and(peer -> cluster.assess(peer.storeId()).connected());
        Predicate<Peer> stays = peer -> !cluster.assess(peer.storeId()).is(State.MAINTENANCE);
        Predicate<Peer> writes =
                reachable.and(peer -> !cluster.assess(peer.storeId()).outOfSpace());
        // Check the region leader's view on its own too. A store that has not reached this PD
        // leader, as after an election, may still be part of the region's quorum. A store in
        // maintenance may or may not be running, so check both cases.
        boolean loses =
                losesQuorum(region, then, healthy)
                        || losesQuorum(region, then, reachable)
                        || losesQuorum(region, then, writes)
                        || losesQuorum(region, then, stays)
                        || losesQuorum(region, then, healthy.and(stays))
                        || losesQuorum(region, then, reachable.and(stays))
                        || losesSite(cluster, region, then, reachable)
                        || losesSite(cluster, region, then, reachable.and(stays));
        return loses ? Hazard.LOSES_QUORUM : null;
    }

    /** Returns whether commits would begin to wait for a site that has no available voter. */
    private static boolean losesSite(
            Cluster cluster, Region region, List<Peer> then, Predicate<Peer> available) {
        if (!cluster.replication().needsBothSites()) {
            return false;
        }
        Predicate<List<Peer>> commits =
                peers ->
                        SiteReplication.commits(
                                peers,
                                i -> cluster.site(peers.get(i).storeId()),
                                i -> available.test(peers.get(i)));
        return commits.test(region.peers()) && !commits.test(then);
    }

    private static boolean losesQuorum(Region region, List<Peer> then, Predicate<Peer> available) {
        return quorum(region.peers(), available) && !quorum(then, available);
    }

    /**
     * Like {@link #of(Cluster, Region, Command.Action, int)}, for callers without an operator. The
     * minimum is the number of voters that the placement rules require.
     */
    public static Hazard of(Cluster cluster, Region region, Command.Action action) {
        int wanted = 0;
        for (RegionFit.RuleFit served : Replicas.fit(cluster, region).rules()) {
            wanted += served.rule().role() == Rule.Role.LEARNER ? 0 : served.rule().count();
        }
        return of(cluster, region, action, wanted);
    }

    /**
     * Returns the first hazard that the operator would cause even if every step succeeds, or null
     * if it is safe. An example is removing a healthy peer while another peer is down.
     */
    public static Hazard ofOperator(Cluster cluster, Region region, Operator operator) {
        boolean joint = Feature.JOINT_CONSENSUS.supported(cluster.settings());
        Region now = region;
        for (Step step : operator.steps()) {
            Command.Action action = step.command(now, joint);
            Hazard hazard = action == null ? null : of(cluster, now, action, operator.votersMin());
            if (hazard != null) {
                return hazard;
            }
            now = after(now, action);
        }
        return null;
    }

    /** Returns the region after a leader transfer or a configuration change. */
    public static Region after(Region region, Command.Action action) {
        if (action instanceof Command.SwitchWitnesses switched) {
            List<Peer> peers = new ArrayList<>(region.peers());
            for (Peer peer : switched.peers()) {
                Peer old = region.peerOn(peer.storeId());
                if (old != null) {
                    Peer next = new Peer(old.id(), old.storeId(), old.role(), peer.witness());
                    peers.set(peers.indexOf(old), next);
                }
            }
            return region.toBuilder().peers(peers).build();
        }
        if (action instanceof Command.TransferLeader transfer) {
            return region.toBuilder().leader(region.peerOn(transfer.to().storeId())).build();
        }
        List<Command.PeerChange> changes = changes(action);
        if (changes == null) {
            return region;
        }
        Region.Builder then = region.toBuilder();
        return then.peers(changes.isEmpty() ? outOfJoint(region) : changed(region, changes))
                .build();
    }

    /** Returns the command's peer changes, or null if it is not a configuration change. */
    private static List<Command.PeerChange> changes(Command.Action action) {
        if (action instanceof Command.ChangePeer one) {
            return List.of(one.change());
        }
        return action instanceof Command.ChangePeers several ? several.changes() : null;
    }

    /**
     * Returns the minimum number of voters that the region must keep while the steps run: the
     * smaller of its voter counts before and after the steps. The minimum is lower if a voter must
     * temporarily become a learner while its witness flag is switched.
     */
    public static int votersMin(Region region, List<Step> steps) {
        Set<Long> voters = new HashSet<>();
        region.peers().stream().filter(Hazards::isNewVoter).forEach(p -> voters.add(p.storeId()));
        int min = voters.size();
        for (Step step : steps) {
            if (step instanceof SwitchWitnesses) {
                min = Math.min(min, voters.size());
            } else if (step instanceof PromoteLearner promote) {
                voters.add(promote.peer().storeId());
            } else if (step instanceof RemovePeer remove) {
                voters.remove(remove.peer().storeId());
            } else if (step instanceof EnterJoint enter) {
                enter.promoted().forEach(peer -> voters.add(peer.storeId()));
                enter.demoted().forEach(peer -> voters.remove(peer.storeId()));
            }
        }
        return Math.min(min, voters.size());
    }

    private static List<Peer> outOfJoint(Region region) {
        return region.peers().stream()
                .map(peer -> peer.as(isNewVoter(peer) ? PeerRole.VOTER : PeerRole.LEARNER))
                .toList();
    }

    /**
     * Returns the peers after the changes. Several changes enter the joint state; a single change
     * takes effect immediately.
     */
    private static List<Peer> changed(Region region, List<Command.PeerChange> changes) {
        List<Peer> then = new ArrayList<>(region.peers());
        boolean joint = changes.size() > 1;
        for (Command.PeerChange change : changes) {
            Peer old = region.peerOn(change.peer().storeId());
            then.remove(old);
            switch (change.kind()) {
                case REMOVE_NODE -> {}
                case ADD_NODE -> {
                    boolean had = old != null && !old.isLearner();
                    PeerRole role = joint && !had ? PeerRole.INCOMING_VOTER : PeerRole.VOTER;
                    then.add(change.peer().as(role));
                }
                case ADD_LEARNER_NODE -> {
                    boolean had = old != null && !old.isLearner();
                    PeerRole role = joint && had ? PeerRole.DEMOTING_VOTER : PeerRole.LEARNER;
                    then.add(change.peer().as(role));
                }
            }
        }
        return then;
    }

    /**
     * Returns whether the new peer list removes or demotes the leader. A demoting voter may remain
     * the leader while the region is in the joint state.
     */
    private static boolean losesLeader(Region region, List<Peer> then) {
        Peer leader = region.leader();
        return leader != null
                && then.stream().noneMatch(p -> p.id() == leader.id() && !p.isLearner());
    }

    private static boolean isNewVoter(Peer peer) {
        return peer.role() == PeerRole.VOTER || peer.role() == PeerRole.INCOMING_VOTER;
    }

    private static boolean quorum(List<Peer> peers, Predicate<Peer> available) {
        return Quorum.holds(peers, index -> available.test(peers.get(index)));
    }

    private static int count(List<Peer> peers, Predicate<Peer> which) {
        return (int) peers.stream().filter(which).count();
    }
}
