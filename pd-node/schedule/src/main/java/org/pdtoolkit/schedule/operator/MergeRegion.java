package org.pdtoolkit.schedule.operator;

import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * A step that merges a region into an adjacent region. Both regions get an operator with this step,
 * which blocks other operators on them. Only the source receives a command.
 *
 * @param source the source region when the operator was created
 * @param target the target region when the operator was created
 * @param passive whether this step belongs to the target's operator
 */
public record MergeRegion(Region source, Region target, boolean passive) implements Step {
    @Override
    public boolean finished(Region region) {
        // Only the target region's step finishes, when its key range changes. The source's step
        // never does, because the merge removes the source region.
        return passive && !region.span().equals(target.span());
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
        if (passive) {
            addCounts(region, -1, sum);
        }
    }

    /**
     * Adds {@code count} to the region count of each peer's store and to the leader count of the
     * leader's store.
     */
    static void addCounts(Region region, int count, Influence sum) {
        for (Peer peer : region.peers()) {
            sum.add(peer.storeId(), StoreInfluence.ofRegions(count, 0));
        }
        if (region.leader() != null) {
            sum.add(region.leader().storeId(), StoreInfluence.ofLeaders(count, 0));
        }
    }

    @Override
    public long timeoutMillis(long sizeMib) {
        return 10 * Step.fastTimeoutMillis(sizeMib);
    }

    @Override
    public Command.Action command(Region region, boolean joint) {
        return passive ? null : new Command.Merge(target);
    }

    @Override
    public String text() {
        return "merge region "
                + Long.toUnsignedString(source.id())
                + " into region "
                + Long.toUnsignedString(target.id());
    }
}
