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
import org.pdtoolkit.schedule.operator.Kind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.operator.Operators;
import org.pdtoolkit.schedule.operator.Orders;
import org.pdtoolkit.schedule.region.Region;

/**
 * A client's wish to split regions at some keys. Each region gets one operator for all keys in it.
 * When its parts have reported, their ids are known; keys without a new region are tried again.
 *
 * <p>Thread: the owner of the cluster.
 */
public final class SplitRequest {
    private static final String DESCRIPTION = "region-splitter";

    /** How long stores may take for the splits of one try. */
    private static final long WAIT_MILLIS = 60_000;

    private final Cluster cluster;
    private final Operators operators;
    private final LongConsumer toCheck;
    private final Set<Bytes> left;
    private final int keys;
    private final Set<Bytes> awaited = new LinkedHashSet<>();
    private final Set<Long> newRegions = new TreeSet<>(Long::compareUnsigned);
    private final Retries retries;
    private long waitUntil;

    /**
     * @param retries how often, after the first time; at most 30
     * @param toCheck is told the id of each region that first needs its replicas
     */
    public SplitRequest(
            Cluster cluster,
            Operators operators,
            Collection<Bytes> keys,
            int retries,
            LongConsumer toCheck) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
        this.operators = Objects.requireNonNull(operators, "operators");
        this.toCheck = Objects.requireNonNull(toCheck, "toCheck");
        this.retries = new Retries(retries);
        left = new LinkedHashSet<>(keys);
        this.keys = left.size();
    }

    /** Goes on with the request if it is time; returns whether it is done. */
    public boolean work() {
        collect();
        if (awaited.isEmpty() && retries.due(cluster.now()) && !left.isEmpty()) {
            split();
            waitUntil = cluster.now() + WAIT_MILLIS;
            retries.tried(cluster.now());
        }
        return awaited.isEmpty() && (retries.over() || left.stream().allMatch(this::isBoundary));
    }

    /** No retry can split at a key that starts a region already. */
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
                .forEach(
                        (id, keysInside) -> {
                            if (ordered(cluster.regions().get(id), keysInside)) {
                                awaited.addAll(keysInside);
                            }
                        });
    }

    /** The keys inside each region that can be split; a key that starts a region splits nothing. */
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

    private boolean ordered(Region region, List<Bytes> keysInside) {
        try {
            return operators.add(
                    Orders.split(
                            cluster,
                            region,
                            DESCRIPTION,
                            SplitPolicy.USE_KEY,
                            keysInside,
                            Kind.SPLIT));
        } catch (OperatorRefused e) {
            return false;
        }
    }

    /** How much of the request is done. */
    public int percentage() {
        return keys == 0 ? 0 : 100 - left.size() * 100 / keys;
    }

    public List<Long> newRegions() {
        return List.copyOf(newRegions);
    }
}
