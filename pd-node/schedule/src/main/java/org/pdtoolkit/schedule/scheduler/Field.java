package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.store.Store;

/** What is evened out: the whole cluster, or some keys as if there was nothing else. */
interface Field {
    /** Only regions that lie completely in one of them take part. */
    List<KeySpan> spans();

    /**
     * @param delta leaders, or their MiB, that are to be thought there in addition
     */
    double leaderScore(Store store, double delta);

    /**
     * @param deltaMib region data that are to be thought there in addition
     */
    double regionScore(Store store, double deltaMib);

    /** In regions; by how much stores may differ. 0: what is usual for a cluster of this size. */
    double tolerance();

    double averageRegionMib();

    /** Peers on the store that has most of them. */
    int mostRegions();

    /** Peers on the silent store that has most of them; 0 for none, and where that is no matter. */
    int mostRegionsAway();

    /** Whether regions without data are worth moving. */
    boolean emptyRegions();
}
