package org.pdtoolkit.pdapi.http.operator;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.cluster.operator.SchedulerRequests;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/** Endpoints that pause and resume checkers and show whether a checker is paused. */
public final class CheckerEndpoints implements HttpEndpoints {
    private final PdCluster bootstrap;
    private final SchedulerRequests schedulers;
    private final GoTimes times;

    public CheckerEndpoints(PdCluster bootstrap, SchedulerRequests schedulers, GoTimes times) {
        this.times = times;
        this.bootstrap = bootstrap;
        this.schedulers = schedulers;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, bootstrap)
                .addUnchecked(SchedulingApi.CHECKER, this::state)
                .addUnchecked(SchedulingApi.PAUSE_CHECKER, this::pause);
    }

    private CompletionStage<HttpReply> state(HttpCall call, List<String> variables) {
        return schedulers
                .checkerPausedUntil(variables.get(0))
                .thenApply(until ->
                        HttpResponses.ok(
                                new SchedulingApi.CheckerState(
                                        until.isPresent(),
                                        until.isPresent() && Query.has(call, "timestamp")
                                                ? SchedulerEndpoints.time(times, until.getAsLong())
                                                : null)));
    }

    private CompletionStage<HttpReply> pause(HttpCall call, List<String> variables) {
        long seconds = SchedulerEndpoints.delay(call);
        if (seconds < 0) {
            throw new ApiException(RequestErrors.PAUSE_NEGATIVE);
        }
        String message =
                seconds == 0
                        ? "Resume the checker successfully."
                        : "Pause the checker successfully.";
        return schedulers
                .pauseChecker(variables.get(0), seconds)
                .thenApply(done -> HttpResponses.message(200, message));
    }
}
