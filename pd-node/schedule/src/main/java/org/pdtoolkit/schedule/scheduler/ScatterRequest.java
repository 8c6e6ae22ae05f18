package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.Region;

/**
 * A client request to scatter regions. Regions that cannot be moved are retried with exponential
 * backoff.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class ScatterRequest {
    /**
     * The maximum number of regions per call of {@link #work}, so that heartbeats are processed
     * between calls.
     */
    private static final int REGIONS_A_CALL = 1_024;

    /**
     * The maximum number of consecutive {@link #work} calls that may wait for new peer ids. After
     * that, the scatter attempt counts as failed.
     */
    private static final int WAITS_MAX = 600;

    private final Cluster cluster;
    private final RegionScatterer scatter;
    private final String group;
    private final boolean freeRemovals;
    private final Set<Long> left;
    private final Map<Long, String> failures = new HashMap<>();
    private final int regions;
    private final RetryBackoff retries;

    /** The regions that the current attempt has not reached yet. */
    private final Deque<Long> untried = new ArrayDeque<>();

    private int waits;

    /**
     * @param retries the number of retries after the first attempt, at most 30
     * @param freeRemovals whether to bypass the remove-peer store limit
     */
    public ScatterRequest(
            Cluster cluster,
            RegionScatterer scatter,
            Collection<Long> regionIds,
            String group,
            int retries,
            boolean freeRemovals) {
        this.cluster = cluster;
        this.scatter = scatter;
        this.group = group;
        this.freeRemovals = freeRemovals;
        left = new LinkedHashSet<>(regionIds);
        regions = left.size();
        this.retries = new RetryBackoff(retries);
    }

    /** Continues the request if an attempt is due, and returns whether the request is finished. */
    public boolean work() {
        if (untried.isEmpty() && retries.due(cluster.now())) {
            untried.addAll(left);
        }
        for (int i = 0; i < REGIONS_A_CALL && !untried.isEmpty() && attempt(untried.peek()); i++) {
            untried.remove();
            if (untried.isEmpty()) {
                retries.tried(cluster.now());
            }
        }
        return left.isEmpty() || retries.exhausted();
    }

    /**
     * Tries to scatter one region. Returns false if new peer ids must be allocated first, which
     * does not count as a failed attempt.
     */
    private boolean attempt(long id) {
        String name = Long.toUnsignedString(id);
        Region region = cluster.regions().get(id);
        if (region == null) {
            if (failures.put(id, "failed to find region " + name) == null) {
                scatter.recordUnknownRegion();
            }
            return true;
        }
        try {
            Operator operator = scatter.scatter(region, group, freeRemovals);
            if (operator == null || scatter.start(operator)) {
                failures.remove(id);
                left.remove(id);
            } else {
                failures.put(
                        id,
                        "region "
                                + name
                                + " failed to add operator: "
                                + operator.info().get("cancel-reason"));
            }
        } catch (OperatorRefused e) {
            failures.put(id, e.getMessage());
            if (e.retryable()) {
                return ++waits > WAITS_MAX;
            }
        }
        waits = 0;
        return true;
    }

    /** Returns the number of regions that have a scatter operator or need no move. */
    public int processed() {
        return regions - left.size();
    }

    /** Returns the share of the regions that were processed, from 0 to 100. */
    public long percentage() {
        return left.isEmpty() ? 100 : 100 - 100L * left.size() / regions;
    }

    /** Returns the failure reason of each unprocessed region, keyed by region id. */
    public Map<Long, String> failures() {
        Map<Long, String> all = new TreeMap<>(Long::compareUnsigned);
        left.forEach(id -> all.put(id, failures.getOrDefault(id, "the request timed out")));
        return all;
    }
}
