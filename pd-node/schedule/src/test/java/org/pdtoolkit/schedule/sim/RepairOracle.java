package org.pdtoolkit.schedule.sim;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.sim.ClusterShape.Node;

/**
 * Decides whether a region needs a drain or a repair that is possible. It searches the actual state
 * of the stores, and uses none of the scheduler's code.
 */
record RepairOracle(ClusterShape shape, SimWorld world) {
    /** Stays clear of low-space-ratio, because the regions take some space too. */
    private static final double USED_RATIO_MAX = 0.75;

    /** Returns the regions with work left that can be done. Call this after faults have stopped. */
    List<Region> unfinished(long now) {
        List<Region> left = new ArrayList<>();
        world.regions.forEach((id, simulated) -> {
            Region region = simulated.report(now);
            if (simulated.quorum(now)
                    && (fixable(region, false, shape.replicas)
                            || (shape.tiflash && fixable(region, true, 1)))) {
                left.add(region);
            }
        });
        return left;
    }

    private boolean fixable(Region region, boolean tiflash, int wanted) {
        List<Node> kept = new ArrayList<>();
        boolean leaving = false;
        for (Peer peer : region.peers()) {
            Node node = shape.nodes.get(peer.storeId());
            if (node.info.tiflash() == tiflash) {
                leaving |= node.offline();
                // A maintenance holds off the repair of a stopped store.
                boolean works = world.alive(node.id()) || node.maintenance != null;
                if (works && !node.offline() && (tiflash || !peer.isLearner())) {
                    kept.add(node);
                }
            }
        }
        return (leaving || kept.size() < wanted) && complete(kept, tiflash, wanted);
    }

    /** Tries every way to add stores until there are enough. */
    private boolean complete(List<Node> chosen, boolean tiflash, int wanted) {
        if (chosen.size() >= wanted) {
            return true;
        }
        for (Node node : shape.nodes.values()) {
            boolean clash =
                    shape.isolated
                            && !tiflash
                            && chosen.stream().anyMatch(other -> other.zone().equals(node.zone()));
            clash |=
                    shape.twoSites
                            && chosen.stream()
                                            .filter(other -> other.zone().equals(node.zone()))
                                            .count()
                                    >= TwoSites.voters(node.zone(), wanted);
            if (node.info.tiflash() == tiflash
                    && usable(node)
                    && !clash
                    && !chosen.contains(node)) {
                List<Node> more = new ArrayList<>(chosen);
                more.add(node);
                if (complete(more, tiflash, wanted)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean usable(Node node) {
        return world.alive(node.id())
                && !node.offline()
                && node.maintenance == null
                && node.busyUntil != Long.MAX_VALUE
                && node.usedRatio <= USED_RATIO_MAX
                && !world.full.contains(node.id())
                && !world.stalled.contains(node.id());
    }
}
