package org.pdtoolkit.schedule.outage;

import java.util.List;
import java.util.function.IntPredicate;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Quorum;
import org.pdtoolkit.schedule.region.Region;

/**
 * The state of a region and of its peers. A region without a quorum sends no heartbeats, so its
 * last one looks healthy; the state therefore rests on the heartbeats of the stores.
 */
public final class RegionHealth {
    /** The state of a region, the most serious first. */
    public enum State {
        NO_QUORUM("no quorum"),
        /** The PD leader is new, and has had no heartbeat of the region yet. */
        NOT_REPORTED("not reported"),
        /** The leader's store has stopped, and no other leader has reported yet. */
        NO_LEADER("no leader"),
        /** The region serves, but not all its peers count. */
        DEGRADED("degraded"),
        HEALTHY("healthy");

        private final String text;

        State(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    private final Region region;
    private final boolean reported;
    private final Configuration peers;

    /**
     * Assesses a region.
     *
     * @param reported whether the current PD leader has received a heartbeat of the region
     */
    public RegionHealth(ClusterFacts facts, Region region, boolean reported) {
        this.region = region;
        this.reported = reported;
        peers = facts.current(region);
    }

    /**
     * Returns whether a region cannot serve because stores have stopped. A store of which a new PD
     * leader has not heard yet has not stopped.
     *
     * @param stopped tests the store of a peer, by the peer's index
     */
    public static boolean lacksQuorum(List<Peer> peers, IntPredicate stopped) {
        return !peers.isEmpty() && !Quorum.serves(peers, stopped.negate());
    }

    public State state() {
        if (peers.unavailable()) {
            return State.NO_QUORUM;
        }
        if (!reported) {
            return State.NOT_REPORTED;
        }
        State state = State.HEALTHY;
        for (int i = 0; i < peers.size(); i++) {
            boolean leads =
                    region.leader() != null && region.leader().id() == peers.peers().get(i).id();
            if (leads && peers.store(i).assessment().stopped()) {
                return State.NO_LEADER;
            }
            state = isUp(i) ? state : State.DEGRADED;
        }
        return state;
    }

    /** Returns whether the peer with this index in the region counts toward a quorum. */
    public boolean isUp(int peer) {
        return peers.state(peer) == Availability.UP;
    }

    /** Returns the state of the peer with this index, such as {@code up} or {@code silent}. */
    public String text(int peer) {
        return peers.text(peer);
    }
}
