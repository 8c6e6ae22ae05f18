package org.pdtoolkit.schedule.outage;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Quorum;

/** The peers of a region at one moment, with their availability. Peers are addressed by index. */
final class Configuration {
    private final List<Peer> peers;
    private final StoreHealth[] stores;
    private final Availability[] states;

    Configuration(List<Peer> peers, StoreHealth[] stores, Availability[] states) {
        this.peers = peers;
        this.stores = stores;
        this.states = states;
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
        return !survivesIfHealthy(i -> states[i] == Availability.DOWN);
    }
}
