package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.hot.HotBuckets;
import org.pdtoolkit.schedule.hot.HotBuckets.Bucket;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.schedule.operator.Command.SplitPolicy;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;

/** Splits regions that are too hot or too large to move. */
final class HotSplits {
    private final Cluster cluster;
    private final HotBuckets buckets;
    private final Traffic traffic;

    HotSplits(Cluster cluster, Traffic traffic) {
        this.cluster = cluster;
        this.traffic = traffic;
        buckets = cluster.hot().buckets();
    }

    /** Returns whether bucket statistics are available to choose split keys. */
    boolean possible() {
        return buckets.inUse();
    }

    /**
     * Returns an operator that splits the region's load in half, or null if no such split is
     * possible.
     */
    Operator byLoad(Region region, List<Dimension> dimensions) {
        long degree = cluster.settings().count(Setting.HOT_REGION_CACHE_HITS_THRESHOLD);
        List<Bucket> hot = buckets.of(region, degree);
        if (hot.size() < 2) {
            return null;
        }
        // Buckets have no CPU statistics, so choose a dimension other than CPU.
        Dimension dimension =
                dimensions.stream()
                        .filter(d -> d != Dimension.CPU)
                        .findFirst()
                        .orElse(Dimension.BYTE);
        long all = 0;
        for (Bucket bucket : hot) {
            all += load(bucket, dimension);
        }
        long before = 0;
        for (Bucket bucket : hot) {
            long with = before + load(bucket, dimension);
            if (with >= all / 2) {
                Bytes key = inside(region, bucket.span().end());
                key = key == null ? inside(region, bucket.span().start()) : key;
                Operator split = all < 2 || key == null ? null : at(region, key);
                return split == null
                        ? null
                        : split.info("accLoads", String.valueOf(before))
                                .info("totalLoads", String.valueOf(all));
            }
            before = with;
        }
        return null;
    }

    private long load(Bucket bucket, Dimension dimension) {
        return (long) bucket.rates().of(traffic).of(dimension);
    }

    private static Bytes inside(Region region, Bytes key) {
        boolean within = !key.isEmpty() && region.contains(key) && !key.equals(region.startKey());
        return within ? key : null;
    }

    /**
     * Returns whether the region exceeds {@code max-movable-hot-peer-size} and should be split
     * instead of moved.
     */
    boolean tooLarge(Region region) {
        return possible()
                && region.sizeMib() > cluster.settings().count(Setting.MAX_MOVABLE_HOT_PEER_SIZE);
    }

    /**
     * Returns an operator that splits the region's data in half, or null if no such split is
     * possible.
     */
    Operator bySize(Region region) {
        Bytes key = buckets.middle(region);
        return key == null ? null : at(region, key);
    }

    private Operator at(Region region, Bytes key) {
        try {
            return OperatorFactory.split(
                    cluster,
                    region,
                    "split-hot-" + traffic.text() + "-region",
                    SplitPolicy.USE_KEY,
                    List.of(key),
                    OperatorKind.SPLIT);
        } catch (OperatorRefused e) {
            return null;
        }
    }
}
