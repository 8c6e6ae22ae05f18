package org.pdtoolkit.cluster.operator;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.scheduler.ScatterRequest;
import org.pdtoolkit.schedule.scheduler.SplitRequest;

/**
 * Runs client requests to scatter, split and re-check regions and to start operators.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class RegionRequests {
    private static final Logger LOG = LogManager.getLogger(RegionRequests.class);
    private static final int START_ATTEMPTS_MAX = 50;

    private final PdScheduling cluster;
    private final MultiStepRunner requests;

    public RegionRequests(PdScheduling cluster, ScheduledExecutorService timer) {
        this.cluster = cluster;
        this.requests = new MultiStepRunner(cluster, timer);
    }

    /**
     * Makes the checkers check the regions in the key ranges with priority, without waiting for the
     * regular region patrol.
     *
     * @param limit maximum number of regions per range; 0 or less means all
     */
    public CompletableFuture<Void> accelerate(List<KeySpan> spans, int limit) {
        return cluster.query(state -> {
            for (KeySpan span : spans) {
                for (Region region : state.cluster().regions().scan(span, limit)) {
                    state.patrol().checkSoon(region.id());
                }
            }
            return null;
        });
    }

    /** Returns the region's running or recently ended operator, or null if there is none. */
    public CompletableFuture<OperatorInfo> findOperator(long regionId) {
        return cluster.query(state -> {
            Operator operator = OperatorControl.find(state, regionId);
            return operator == null ? null : OperatorInfo.of(operator);
        });
    }

    /**
     * Returns whether at least one of the regions is cached. Fails unless this member is the PD
     * leader of a bootstrapped cluster.
     */
    public CompletableFuture<Boolean> anyExists(Collection<Long> regionIds) {
        return cluster.query(state ->
                regionIds.stream().anyMatch(id -> state.cluster().regions().get(id) != null));
    }

    /**
     * Scatters the given regions.
     *
     * @param retries the number of retries after the first attempt
     * @param skipStoreLimit whether the stores' remove-peer limits are ignored
     */
    public CompletableFuture<ScatterRequest> scatter(
            Collection<Long> regionIds, String group, int retries, boolean skipStoreLimit) {
        return requests.run(
                        regionIds.size(),
                        state ->
                                new ScatterRequest(
                                        state.cluster(),
                                        state.scatter(),
                                        regionIds,
                                        group,
                                        retries,
                                        skipStoreLimit),
                        ScatterRequest::work)
                .thenApply(RegionRequests::logFailures);
    }

    /**
     * Logs why regions could not be scattered, because the response does not include the reason.
     */
    private static ScatterRequest logFailures(ScatterRequest done) {
        Map<Long, String> failures = done.failures();
        if (!failures.isEmpty()) {
            LOG.warn(
                    "failed to scatter {} of {} regions; first error: {}. Note that"
                            + " scattering non-empty regions is subject to the remove-peer store"
                            + " limit unless the request sets skip_store_limit",
                    failures.size(),
                    failures.size() + done.processed(),
                    failures.values().iterator().next());
        }
        return done;
    }

    /** Splits regions at the given keys and waits for the new regions. */
    public CompletableFuture<SplitRequest> split(Collection<Bytes> keys, int retries) {
        return requests.run(
                keys.size(),
                state ->
                        new SplitRequest(
                                state.cluster(),
                                state.operators(),
                                keys,
                                retries,
                                state.patrol()::checkSoon),
                SplitRequest::work);
    }

    /**
     * Starts an operator, and retries until the ids for its new peers have been allocated. The
     * first operator that needs peer ids always has to wait for the id allocator.
     */
    private static final class OperatorStart {
        private final Scheduling state;
        private final Consumer<Scheduling> action;
        private int tries;

        OperatorStart(Scheduling state, Consumer<Scheduling> action) {
            this.state = state;
            this.action = action;
        }

        boolean tryStart() {
            try {
                action.accept(state);
                return true;
            } catch (OperatorRefused e) {
                if (e.retryable() && ++tries < START_ATTEMPTS_MAX) {
                    return false;
                }
                throw e;
            }
        }
    }

    /** Starts an operator. The future fails with the reason if the operator is rejected. */
    public CompletableFuture<Void> startOperator(OperatorRequests.Request request) {
        return runWithPeerIds(request::start);
    }

    /** Runs an action that builds operators, and repeats it until peer ids are available. */
    public CompletableFuture<Void> runWithPeerIds(Consumer<Scheduling> action) {
        return requests.run(1, state -> new OperatorStart(state, action), OperatorStart::tryStart)
                .thenApply(start -> null);
    }
}
