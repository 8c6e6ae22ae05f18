package org.pdtoolkit.schedule.sim;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;

/** Checks commands against the table of store states in SCHEDULING.md, without the filters. */
final class TargetInvariant {
    private TargetInvariant() {}

    /** Describes how a command gives a store what it may not take, or returns null. */
    static String violation(Cluster cluster, Command command) {
        Region region = command.region();
        List<Peer> leaders = new ArrayList<>();
        List<Command.PeerChange> changes = List.of();
        if (command.action() instanceof Command.TransferLeader transfer) {
            leaders.add(transfer.to());
            leaders.addAll(transfer.any());
        } else if (command.action() instanceof Command.ChangePeer one) {
            changes = List.of(one.change());
        } else if (command.action() instanceof Command.ChangePeers several) {
            changes = several.changes();
        }
        for (Peer peer : leaders) {
            StoreAssessment store = cluster.assess(peer.storeId());
            StoreAssessment judged = areAllFull(cluster) ? store.without(State.FULL) : store;
            if (judged.leaderObstacle() != null && !hasNoChoice(cluster, region)) {
                return "a leader goes to store %d, which is %s, from store %d; the peers are %s"
                        .formatted(
                                store.id(),
                                store,
                                region.leader().storeId(),
                                describePeers(cluster, region));
            }
        }
        for (Command.PeerChange change : changes) {
            StoreAssessment store = cluster.assess(change.peer().storeId());
            boolean takes =
                    !store.outOfSpace() && store.without(State.LOW_SPACE).peerObstacle() == null;
            if (region.peerOn(store.id()) == null && !takes) {
                return "a peer goes to store " + store.id() + ", which is " + store;
            }
        }
        return null;
    }

    /** Returns whether every connected store is full. Leaders then still move between them. */
    private static boolean areAllFull(Cluster cluster) {
        return cluster.stores().all().stream()
                .map(cluster::assess)
                .allMatch(store -> !store.connected() || store.outOfSpace());
    }

    private static List<String> describePeers(Cluster cluster, Region region) {
        return region.peers().stream()
                .map(peer ->
                        peer.storeId() + " " + peer.role() + " " + cluster.assess(peer.storeId()))
                .toList();
    }

    /** Returns whether the leader is being demoted, and no remaining voter may take over. */
    private static boolean hasNoChoice(Cluster cluster, Region region) {
        return region.peerOn(region.leader().storeId()).role() == PeerRole.DEMOTING_VOTER
                && region.peers().stream()
                        .filter(peer -> !peer.isLearner() && peer.role() != PeerRole.DEMOTING_VOTER)
                        .allMatch(peer -> cluster.assess(peer.storeId()).leaderObstacle() != null);
    }
}
