package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.region.TableKey;
import org.pdtoolkit.schedule.store.Store;

/**
 * Scatters the regions that result from a load-based split, which would otherwise keep loading the
 * same stores.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class SplitScatter {
    static final String DESCRIPTION = "split-scatter-region";

    private static final int WAITING_MAX = 4_096;
    private static final long WAIT_MILLIS = 600_000;
    private static final long RETRY_MILLIS = 1_000;

    /**
     * A region that is waiting to be scattered.
     *
     * @param parent the region that was split
     * @param family all regions that result from the split, including the parent
     * @param parentVersion the parent's epoch version once the split has finished
     */
    private record Waiting(
            long regionId,
            long parent,
            List<Long> family,
            long parentVersion,
            long retryAt,
            long expiresAt) {

        Waiting after(long time) {
            return new Waiting(regionId, parent, family, parentVersion, time, expiresAt);
        }
    }

    /**
     * A group of regions that are spread evenly.
     *
     * @param span the key range of their table or index, or null if the group is just the result of
     *     one split
     */
    private record Group(String name, KeySpan span) {}

    private final Cluster cluster;
    private final OperatorController operators;
    private final RegionScatterer scatter;
    private final Map<Long, Waiting> waiting = new HashMap<>();
    private long nextAt = Long.MIN_VALUE;

    public SplitScatter(Cluster cluster, OperatorController operators, RegionScatterer scatter) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
        this.operators = Objects.requireNonNull(operators, "operators");
        this.scatter = Objects.requireNonNull(scatter, "scatter");
    }

    /**
     * Queues the regions of a split for scattering. Ignores the whole split if the queue has no
     * room for all its regions.
     *
     * @param parentVersion the parent's epoch version before the split
     * @param parts the ids of the new regions
     */
    public void split(long parent, long parentVersion, List<Long> parts) {
        if (parts.isEmpty() || limit() == 0) {
            return;
        }
        removeExpired();
        List<Long> all = new ArrayList<>(parts);
        all.add(parent);
        long added = all.stream().filter(id -> !waiting.containsKey(id)).count();
        if (waiting.size() + added > WAITING_MAX) {
            return;
        }
        Region known = cluster.regions().get(parent);
        long version = known == null ? parentVersion : known.epoch().version();
        long done = Math.max(version, parentVersion) + 1;
        long now = cluster.now();
        all.forEach(
                id -> waiting.put(id, new Waiting(id, parent, all, done, now, now + WAIT_MILLIS)));
        nextAt = now;
    }

    private long limit() {
        return cluster.settings().count(Setting.SPLIT_SCATTER_SCHEDULE_LIMIT);
    }

    private void removeExpired() {
        waiting.values().removeIf(region -> cluster.now() >= region.expiresAt());
    }

    /** Scatters queued regions, up to {@code split-scatter-schedule-limit}. */
    public void tick() {
        removeExpired();
        if (limit() == 0) {
            waiting.clear();
        }
        if (waiting.isEmpty() || cluster.now() < nextAt) {
            return;
        }
        long free = limit() - operators.count(OperatorKind.SPLIT_SCATTER);
        List<Waiting> ready =
                waiting.values().stream()
                        .filter(this::ready)
                        .sorted(
                                Comparator.comparingLong(Waiting::expiresAt)
                                        .thenComparing(Waiting::regionId, Long::compareUnsigned))
                        .limit(Math.max(0, free))
                        .toList();
        if (ready.isEmpty()) {
            nextAt = cluster.now() + RETRY_MILLIS;
        }
        for (Waiting region : ready) {
            if (tryScatter(region)) {
                waiting.remove(region.regionId());
            } else {
                waiting.put(region.regionId(), region.after(cluster.now() + RETRY_MILLIS));
            }
        }
    }

    private boolean ready(Waiting region) {
        Region parent = cluster.regions().get(region.parent());
        return cluster.now() >= region.retryAt()
                && cluster.regions().get(region.regionId()) != null
                && parent != null
                && Long.compareUnsigned(parent.epoch().version(), region.parentVersion()) >= 0;
    }

    private boolean tryScatter(Waiting waits) {
        Region region = cluster.regions().get(waits.regionId());
        if (cluster.labels().denied(region, "schedule")) {
            return false;
        }
        Group group = group(region, waits.parent());
        try {
            Operator operator =
                    scatter.scatterIfImproved(
                            region, group.name(), counts(group, waits.family()), DESCRIPTION);
            return operator == null || operators.add(operator);
        } catch (OperatorRefused e) {
            return false;
        }
    }

    /**
     * Returns the scatter group of the region. This is the first of the following that applies: the
     * table index that contains the whole region, the region's table, or the set of regions that
     * result from the same split.
     */
    private static Group group(Region region, long parent) {
        TableKey key = TableKey.of(region.startKey());
        if (key == null) {
            return new Group("split-scatter-" + Long.toUnsignedString(parent), null);
        }
        KeySpan index = key.indexSpan();
        return index != null && index.covers(region.span())
                ? new Group("split-scatter-index-" + key.index().toHex(), index)
                : new Group(
                        "split-scatter-table-" + key.keyspace().toHex() + key.table(),
                        key.tableSpan());
    }

    /**
     * Returns the group's peer and leader counts per store, including the influence of running
     * operators.
     */
    private ScatterGroup counts(Group group, List<Long> family) {
        ScatterGroup counts = new ScatterGroup();
        if (group.span() != null) {
            for (Store store : cluster.stores().all()) {
                StoreRegions here = cluster.regions().onStore(store.id());
                int leaders = here.count(Part.LEADER, group.span());
                counts.addLeaders(store.id(), leaders);
                counts.addPeers(
                        store.id(),
                        leaders
                                + here.count(Part.FOLLOWER, group.span())
                                + here.count(Part.LEARNER, group.span()));
            }
        }
        for (long id : group.span() == null ? family : List.<Long>of()) {
            Region region = cluster.regions().get(id);
            if (region != null && region.leader() != null) {
                region.peers().forEach(peer -> counts.addPeers(peer.storeId(), 1));
                counts.addLeaders(region.leader().storeId(), 1);
            }
        }
        for (Operator operator : operators.running()) {
            if (operator.description().equals(DESCRIPTION)
                    && group.name().equals(operator.info().get(RegionScatterer.GROUP))) {
                Region region = cluster.regions().get(operator.regionId());
                operator.influence(region)
                        .stores()
                        .forEach((store, change) -> {
                            counts.addPeers(store, (int) change.regions());
                            counts.addLeaders(store, (int) change.leaders());
                        });
            }
        }
        return counts;
    }
}
