package org.pdtoolkit.tools.simulator;

import java.util.List;
import org.pdtoolkit.wire.metapb.Peer;

/**
 * The simulated stores' own state at one moment, against which tests check what PD says.
 *
 * @param quorumLosses how often a region has lost its quorum so far
 */
public record StoresState(List<StoreState> stores, List<RegionState> regions, long quorumLosses) {
    /** A store. Its number names its fault files. */
    public record StoreState(
            long id, int number, boolean tiflash, boolean runs, boolean takesQueries) {}

    /** A region, with all its peers and those of them that respond. */
    public record RegionState(long id, List<Peer> peers, List<Peer> responding) {}

    static StoresState of(SimCluster cluster, long now) {
        return new StoresState(
                cluster.stores().stream()
                        .map(store ->
                                new StoreState(
                                        store.id,
                                        store.number,
                                        store.tiflash,
                                        store.alive(),
                                        store.takesQueries(now)))
                        .toList(),
                cluster.regions().stream().map(region -> of(cluster, region)).toList(),
                cluster.stats.quorumLosses);
    }

    private static RegionState of(SimCluster cluster, SimRegion region) {
        List<Peer> peers = region.peers();
        return new RegionState(
                region.id,
                peers,
                peers.stream().filter(peer -> cluster.isPeerAlive(region, peer)).toList());
    }
}
