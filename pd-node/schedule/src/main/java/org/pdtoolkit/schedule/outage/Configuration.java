package org.pdtoolkit.schedule.outage;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Quorum;

/** The peers of a region at one moment, with their availability. Peers are addressed by index. */
final class Configuration {
    private final List<Peer> peers;
    private final StoreHealth[] stores;
    private final Availability[] states;
    private final boolean healthyVoters;

    Configuration(List<Peer> peers, StoreHealth[] stores, Availability[] states) {
        this.peers = peers;
        this.stores = stores;
        this.states = states;
        boolean plain = true;
        for (int i = 0; i < states.length; i++) {
            Peer peer = peers.get(i);
            plain &=
                    states[i] == Availability.UP
                            && peer.role() == PeerRole.VOTER
                            && !peer.witness();
        }
        healthyVoters = plain;
    }

    /** Returns whether all peers are voters that are up and have the data, as they usually are. */
    boolean onlyHealthyVoters() {
        return healthyVoters;
    }

    List<Peer> peers() {
        return peers;
    }

    int size() {
        return stores.length;
    }

    StoreHealth store(int index) {
        return stores[index];
    }

    Availability state(int index) {
        return states[index];
    }

    /** Returns the indexes of the voters. */
    IntStream voters() {
        return IntStream.range(0, size()).filter(this::votes);
    }

    boolean votes(int index) {
        return !peers.get(index).isLearner();
    }

    /** Returns the state of a peer in a word or two, such as {@code silent}. */
    String text(int index) {
        return switch (states[index]) {
            case UP -> "up";
            case CUT_OFF -> "cut off";
            case PEER_DOWN -> "peer down";
            case PEER_PENDING -> "peer pending";
            case DOWN, STALLED, LATE, UNKNOWN, MAINTENANCE, FULL, CATCHING_UP ->
                    stores[index].assessment().voteObstacle().text();
        };
    }

    /** Returns whether the region still serves requests after the {@code lost} peers stop. */
    boolean survives(IntPredicate lost) {
        return Quorum.serves(peers, i -> states[i] == Availability.UP && !lost.test(i));
    }

    /** Like {@link #survives}, but assumes that all other peers are healthy. */
    boolean survivesIfHealthy(IntPredicate lost) {
        return Quorum.serves(peers, i -> !lost.test(i));
    }

    /** Returns whether so many stores are down that the region cannot serve requests now. */
    boolean unavailable() {
        return !healthyVoters
                && RegionHealth.lacksQuorum(peers, i -> stores[i].assessment().stopped());
    }
}
