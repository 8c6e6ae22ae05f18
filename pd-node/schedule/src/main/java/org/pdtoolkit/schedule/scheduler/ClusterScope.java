package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.StoreScores;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.store.Store;

/**
 * A {@link BalanceScope} that scores each store by all of its regions. These are the leader and
 * region scores that cluster administrators see.
 *
 * @param spans the key ranges whose regions may be moved; they do not affect the scores
 */
record ClusterScope(Cluster cluster, List<KeySpan> spans) implements BalanceScope {
    /**
     * Below this number of regions, empty regions are moved too, so that a new cluster starts out
     * balanced.
     */
    private static final int NEW_CLUSTER_REGIONS = 100;

    @Override
    public double leaderScore(Store store, double delta) {
        return StoreScores.leader(cluster, store, delta);
    }

    @Override
    public double regionScore(Store store, double deltaMib) {
        return StoreScores.region(cluster, store, deltaMib);
    }

    @Override
    public double tolerance() {
        return cluster.settings().ratio(Setting.TOLERANT_SIZE_RATIO);
    }

    @Override
    public double averageRegionMib() {
        int regions = cluster.regions().size();
        return regions == 0 ? 0 : (double) cluster.regions().sizeMib() / regions;
    }

    @Override
    public int maxPeerCount() {
        return cluster.stores().all().stream()
                .mapToInt(store -> cluster.regions().onStore(store.id()).count())
                .max()
                .orElse(0);
    }

    @Override
    public int maxDisconnectedPeerCount() {
        return cluster.stores().all().stream()
                .filter(store -> !cluster.assess(store).connected())
                .mapToInt(store -> cluster.regions().onStore(store.id()).count())
                .max()
                .orElse(0);
    }

    @Override
    public boolean movesEmptyRegions() {
        return cluster.regions().size() < NEW_CLUSTER_REGIONS;
    }
}
