package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import org.pdtoolkit.schedule.hot.HotPeers;
import org.pdtoolkit.schedule.hot.StoreLoad;
import org.pdtoolkit.schedule.hot.Traffic;

/** The kinds of load that {@link BalanceHotRegion} balances separately. */
enum HotKind {
    /** The write load of all peers, balanced by moving peers. */
    WRITE_PEER(Traffic.WRITE, false),
    /** The extra write load of leaders, balanced by transferring leaders. */
    WRITE_LEADER(Traffic.WRITE, true),
    /** The read load, balanced by moving peers that are not leaders. */
    READ_PEER(Traffic.READ, false),
    /** The read load, balanced by transferring leaders, if necessary to new peers. */
    READ_LEADER(Traffic.READ, true);

    private final Traffic traffic;
    private final boolean leaders;

    HotKind(Traffic traffic, boolean leaders) {
        this.traffic = traffic;
        this.leaders = leaders;
    }

    Traffic traffic() {
        return traffic;
    }

    /** Returns true if this kind moves leaders, and false if it moves peers. */
    boolean leaders() {
        return leaders;
    }

    List<StoreLoad> loads(HotPeers hot) {
        return leaders ? hot.leaderLoads(traffic) : hot.peerLoads(traffic);
    }
}
