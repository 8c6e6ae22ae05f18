package org.pdtoolkit.server.pd.cluster;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.scheduler.ScatterRequest;
import org.pdtoolkit.schedule.scheduler.SplitRequest;

/**
 * Scatters and splits regions, and starts operators, as people ask for it.
 *
 * <p>Thread: any; never blocks.
 */
public final class RegionRequests {
    private static final int TRIES = 50;

    private final LongRequests requests;

    public RegionRequests(LongRequests requests) {
        this.requests = requests;
    }

    /**
     * What became of a request.
     *
     * @param percentage of the regions, or of the keys to split at
     * @param regionIds new regions; none after scattering
     */
    public record Result(int percentage, List<Long> regionIds) {}

    private record Scattering(ScatterRequest request, int regions) {
        Result result() {
            int failed = regions - request.processed();
            return new Result(regions == 0 ? 100 : 100 - 100 * failed / regions, List.of());
        }
    }

    /**
     * Scatters single regions.
     *
     * @param retries how often, after the first time
     */
    public CompletableFuture<Result> scatter(
            Collection<Long> regionIds, String group, int retries) {
        return requests.run(
                        state -> scattering(state, regionIds, group, retries),
                        scattering -> scattering.request().work())
                .thenApply(Scattering::result);
    }

    /** Scatters all regions that hold any key of a range. */
    public CompletableFuture<Result> scatter(KeySpan span, String group, int retries) {
        return requests.run(
                        state -> {
                            List<Long> ids = new ArrayList<>();
                            for (Region region : state.cluster().regions().scan(span, 0)) {
                                ids.add(region.id());
                            }
                            return scattering(state, ids, group, retries);
                        },
                        scattering -> scattering.request().work())
                .thenApply(Scattering::result);
    }

    private static Scattering scattering(
            Scheduling state, Collection<Long> regionIds, String group, int retries) {
        Set<Long> ids = new LinkedHashSet<>(regionIds);
        ScatterRequest request =
                new ScatterRequest(
                        state.cluster(),
                        state.operators(),
                        state.scatter(),
                        ids,
                        group,
                        retries,
                        false);
        return new Scattering(request, ids.size());
    }

    /** Splits regions at keys and waits for the new ones. */
    public CompletableFuture<Result> split(Collection<Bytes> keys, int retries) {
        return requests.run(
                        state ->
                                new SplitRequest(
                                        state.cluster(),
                                        state.operators(),
                                        keys,
                                        retries,
                                        state.patrol()::lookSoon),
                        SplitRequest::work)
                .thenApply(request -> new Result(request.percentage(), request.newRegions()));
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
        return requests.run(state -> new Start(state, request), Start::done)
                .thenApply(start -> null);
    }
}
