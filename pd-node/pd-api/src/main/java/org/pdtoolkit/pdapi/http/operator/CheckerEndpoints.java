package org.pdtoolkit.pdapi.http.operator;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.checker.Checker;
import org.pdtoolkit.wire.Refusal;
import org.pdtoolkit.wire.RequestErrors;

/** Lets single checkers rest. */
public final class CheckerEndpoints implements HttpEndpoints {
    private final PdCluster founded;
    private final PdScheduling cluster;

    public CheckerEndpoints(PdCluster founded, PdScheduling cluster) {
        this.founded = founded;
        this.cluster = cluster;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, founded)
                .always("GET", "/checker/{name}", this::state)
                .always("POST", "/checker/{name}", this::pause);
    }

    private static Checker checker(String name) {
        return Checker.of(name).orElseThrow(() -> new Refusal(RequestErrors.CHECKER_UNKNOWN));
    }

    private CompletionStage<HttpReply> state(HttpCall call, List<String> variables) {
        return cluster.ask(
                        state -> {
                            Map<String, Object> json = new LinkedHashMap<>();
                            Checker checker = checker(variables.get(0));
                            json.put("paused", state.patrol().check().isPaused(checker));
                            return json;
                        })
                .thenApply(json -> Replies.tree(200, json));
    }

    private CompletionStage<HttpReply> pause(HttpCall call, List<String> variables) {
        long seconds = SchedulerEndpoints.delay(call);
        if (seconds < 0) {
            throw new Refusal(RequestErrors.PAUSE_NEGATIVE);
        }
        return cluster.ask(
                        state -> {
                            Checker checker = checker(variables.get(0));
                            state.patrol().check().pause(checker, seconds * 1_000);
                            return seconds == 0
                                    ? "Resume the checker successfully."
                                    : "Pause the checker successfully.";
                        })
                .thenApply(answer -> Replies.message(200, answer));
    }
}
