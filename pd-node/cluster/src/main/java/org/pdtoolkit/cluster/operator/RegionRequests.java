package org.pdtoolkit.cluster.operator;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.scheduler.ScatterRequest;
import org.pdtoolkit.schedule.scheduler.SplitRequest;

/**
 * Scatters and splits regions, and starts operators, as people ask for it.
 *
 * <p>Thread: any; never blocks.
 */
public final class RegionRequests {
    private static final Logger LOG = LogManager.getLogger(RegionRequests.class);
    private static final int TRIES = 50;

    private final LongRequests requests;

    public RegionRequests(LongRequests requests) {
        this.requests = requests;
    }

    /**
     * Scatters single regions.
     *
     * @param retries how often, after the first time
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

    /** Responses name the regions that failed at most, so the reason goes to the log. */
    private static ScatterRequest logFailures(ScatterRequest done) {
        Map<Long, String> failures = done.failures();
        if (!failures.isEmpty()) {
            LOG.warn(
                    "scatter failed for {} of {} regions, the first because: {} (regions with data"
                            + " count against the remove-peer store limit unless the request sets"
                            + " skip_store_limit)",
                    failures.size(),
                    failures.size() + done.processed(),
                    failures.values().iterator().next());
        }
        return done;
    }

    /** Splits regions at keys and waits for the new ones. */
    public CompletableFuture<SplitRequest> split(Collection<Bytes> keys, int retries) {
        return requests.run(
                keys.size(),
                state ->
                        new SplitRequest(
                                state.cluster(),
                                state.operators(),
                                keys,
                                retries,
                                state.patrol()::lookSoon),
                SplitRequest::work);
    }

    /** An operator that waits until there are ids for new peers: the first one has to. */
    private static final class Start {
        private final Scheduling state;
        private final OperatorRequests.Request request;
        private int tries;

        Start(Scheduling state, OperatorRequests.Request request) {
            this.state = state;
            this.request = request;
        }

        boolean done() {
            try {
                request.start(state);
                return true;
            } catch (OperatorRefused e) {
                if (e.passing() && ++tries < TRIES) {
                    return false;
                }
                throw e;
            }
        }
    }

    /** Starts an operator, or fails with the reason why there is none. */
    public CompletableFuture<Void> operator(OperatorRequests.Request request) {
        return requests.run(1, state -> new Start(state, request), Start::done)
                .thenApply(start -> null);
    }
}
