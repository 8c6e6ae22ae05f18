package org.pdtoolkit.schedule.hot;

import java.util.List;
import org.pdtoolkit.schedule.store.Store;

/**
 * The read or write load of a store, over either all its peers or only its leaders.
 *
 * @param rates the rates of the whole store
 * @param peers the hot peers or hot leaders
 */
public record StoreLoad(Store store, Loads rates, List<HotPeer> peers) {
    public StoreLoad {
        peers = List.copyOf(peers);
    }

    /** Returns the total load of the hot peers. */
    public Loads hotRates() {
        return sum(peers);
    }

    static Loads sum(List<HotPeer> peers) {
        return peers.stream().map(HotPeer::loads).reduce(Loads.NONE, Loads::plus);
    }
}
