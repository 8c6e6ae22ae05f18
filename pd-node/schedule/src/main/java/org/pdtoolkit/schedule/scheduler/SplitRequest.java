package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.operator.Command.SplitPolicy;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.Region;

/**
 * A client request to split regions at the given keys. Each region gets one operator for all keys
 * inside it. The ids of the new regions come from their heartbeats, and keys that produce no new
 * region are retried.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class SplitRequest {
    private static final String DESCRIPTION = "region-splitter";

    /** The timeout for the splits of one attempt. */
    private static final long WAIT_MILLIS = 60_000;

    private final Cluster cluster;
    private final OperatorController operators;
    private final LongConsumer toCheck;
    private final Set<Bytes> left;
    private final int keys;
    private final Set<Bytes> awaited = new LinkedHashSet<>();
    private final Set<Long> newRegions = new TreeSet<>(Long::compareUnsigned);
    private final RetryBackoff retries;
    private long waitUntil;

    /**
     * @param retries the number of retries after the first attempt, at most 30
     * @param toCheck receives the id of each region that is not fully replicated and needs repair
     *     first
     */
    public SplitRequest(
            Cluster cluster,
            OperatorController operators,
            Collection<Bytes> keys,
            int retries,
            LongConsumer toCheck) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
        this.operators = Objects.requireNonNull(operators, "operators");
        this.toCheck = Objects.requireNonNull(toCheck, "toCheck");
        this.retries = new RetryBackoff(retries);
        left = new LinkedHashSet<>(keys);
        this.keys = left.size();
    }

    /** Continues the request if an attempt is due, and returns whether the request is finished. */
    public boolean work() {
        collect();
        if (awaited.isEmpty() && retries.due(cluster.now()) && !left.isEmpty()) {
            split();
            waitUntil = cluster.now() + WAIT_MILLIS;
            retries.tried(cluster.now());
        }
        return awaited.isEmpty()
                && (retries.exhausted() || left.stream().allMatch(this::isBoundary));
    }

    /**
     * Returns whether the key is already the start key of a region, so that retrying a split there
     * is useless.
     */
    private boolean isBoundary(Bytes key) {
        Region region = cluster.regions().at(key);
        return region != null && region.startKey().equals(key);
    }

    private void collect() {
        Iterator<Bytes> waiting = awaited.iterator();
        while (waiting.hasNext()) {
            Bytes key = waiting.next();
            if (isBoundary(key)) {
                newRegions.add(cluster.regions().at(key).id());
                left.remove(key);
                waiting.remove();
            }
        }
        if (cluster.now() >= waitUntil) {
            awaited.clear();
        }
    }

    private void split() {
        byRegion(left)
                .forEach((id, keysInside) -> {
                    if (addSplitOperator(cluster.regions().get(id), keysInside)) {
                        awaited.addAll(keysInside);
                    }
                });
    }

    /**
     * Groups the keys by region, omitting regions that cannot be split and keys that are already
     * region boundaries.
     */
    Map<Long, List<Bytes>> byRegion(Collection<Bytes> wanted) {
        Map<Long, List<Bytes>> groups = new TreeMap<>(Long::compareUnsigned);
        for (Bytes key : wanted) {
            Region region = cluster.regions().at(key);
            if (region == null || region.startKey().equals(key)) {
                continue;
            }
            if (!Replicas.fullyReplicated(cluster, region)) {
                toCheck.accept(region.id());
            } else if (region.leader() != null) {
                groups.computeIfAbsent(region.id(), id -> new ArrayList<>()).add(key);
            }
        }
        return groups;
    }

    private boolean addSplitOperator(Region region, List<Bytes> keysInside) {
        try {
            return operators.add(
                    OperatorFactory.split(
                            cluster,
                            region,
                            DESCRIPTION,
                            SplitPolicy.USE_KEY,
                            keysInside,
                            OperatorKind.SPLIT));
        } catch (OperatorRefused e) {
            return false;
        }
    }

    /** Returns the percentage of keys that have been split. */
    public int percentage() {
        return keys == 0 ? 0 : 100 - left.size() * 100 / keys;
    }

    public List<Long> newRegions() {
        return List.copyOf(newRegions);
    }
}
