package org.pdtoolkit.schedule.operator;

import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/**
 * A step that splits a region into two or more regions.
 *
 * @param span the region's key range before the split
 */
public record SplitRegion(KeySpan span, Command.SplitPolicy policy, List<Bytes> keys)
        implements Step {
    public SplitRegion {
        keys = List.copyOf(keys);
    }

    @Override
    public boolean finished(Region region) {
        return !region.span().equals(span);
    }

    @Override
    public long confVerGrowth(Region region) {
        return 0;
    }

    @Override
    public String staleReason(Cluster cluster, Region region) {
        return null;
    }

    @Override
    public void influence(Region region, Influence sum) {
        MergeRegion.addCounts(region, 1, sum);
    }

    @Override
    public long timeoutMillis(long sizeMib) {
        return Step.fastTimeoutMillis(sizeMib);
    }

    @Override
    public Command.Action command(Region region, boolean joint) {
        return new Command.Split(policy, keys);
    }

    @Override
    public String text() {
        return "split region with policy " + policy.text();
    }
}
