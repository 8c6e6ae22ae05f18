package org.pdtoolkit.schedule.scheduler;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;

/**
 * Scores stores by their share of one key range. Disk space is ignored, because cluster-wide
 * balancing handles stores that run out of space.
 */
final class KeyRangeScope implements BalanceScope {
    private static final double TOLERANCE = 2;
    private static final double WEIGHT_MIN = 1e-6;

    /** The leaders and peers of the range on one store. */
    private static final class Share {
        private int leaders;
        private long leaderMib;
        private int peers;
        private long mib;
    }

    private final Map<Long, Share> shares = new HashMap<>();
    private final List<KeySpan> spans;
    private final boolean leadersBySize;
    private int regions;
    private long mib;

    KeyRangeScope(Cluster cluster, KeySpan span) {
        spans = List.of(span);
        leadersBySize = cluster.settings().text(Setting.LEADER_SCHEDULE_POLICY).equals("size");
        for (Region region : cluster.regions().scan(span, 0)) {
            regions++;
            mib += region.sizeMib();
            region.peers().forEach(peer -> add(region, peer));
        }
    }

    private void add(Region region, Peer peer) {
        Share share = shares.computeIfAbsent(peer.storeId(), id -> new Share());
        share.peers++;
        share.mib += region.sizeMib();
        if (region.leader() != null && region.leader().id() == peer.id()) {
            share.leaders++;
            share.leaderMib += region.sizeMib();
        }
    }

    private Share on(long storeId) {
        return shares.getOrDefault(storeId, new Share());
    }

    int size() {
        return regions;
    }

    @Override
    public List<KeySpan> spans() {
        return spans;
    }

    @Override
    public double leaderScore(Store store, double delta) {
        Share share = on(store.id());
        double leaders = leadersBySize ? share.leaderMib : share.leaders;
        return (leaders + delta) / Math.max(store.leaderWeight(), WEIGHT_MIN);
    }

    @Override
    public double regionScore(Store store, double deltaMib) {
        return (on(store.id()).mib + deltaMib) / Math.max(store.regionWeight(), WEIGHT_MIN);
    }

    @Override
    public double tolerance() {
        return TOLERANCE;
    }

    @Override
    public double averageRegionMib() {
        return regions == 0 ? 0 : (double) mib / regions;
    }

    @Override
    public int maxPeerCount() {
        return shares.values().stream().mapToInt(share -> share.peers).max().orElse(0);
    }

    @Override
    public int maxDisconnectedPeerCount() {
        return 0;
    }

    @Override
    public boolean movesEmptyRegions() {
        return true;
    }
}
