package org.pdtoolkit.pdapi.http.operator;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.cluster.operator.SchedulerOptions;
import org.pdtoolkit.cluster.operator.SchedulerRequests;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadBody;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.PdApi;
import org.pdtoolkit.schedule.scheduler.SchedulerRefused;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.wire.Refusal;

/**
 * Endpoints under {@code /scheduler-config} that read and change a scheduler's configuration. As in
 * PD, they return 404 for a scheduler that is not running, and a plain-text notice for a scheduler
 * without configuration.
 */
public final class SchedulerConfigEndpoints implements HttpEndpoints {
    private static final String ROOT = PdApi.V1 + "/scheduler-config/{scheduler}";
    private static final String RANGE_JOB =
            ROOT.replace("{scheduler}", SchedulerType.BALANCE_RANGE.text()) + "/job";
    private static final String PLAIN = "text/plain; charset=UTF-8";

    /** Schedulers whose PD handlers decode the body themselves and return 500 for invalid JSON. */
    private static final Set<String> DECODING =
            Set.of(SchedulerType.BALANCE_LEADER.text(), SchedulerType.BALANCE_HOT_REGION.text());

    private final SchedulerRequests schedulers;

    public SchedulerConfigEndpoints(SchedulerRequests schedulers) {
        this.schedulers = schedulers;
    }

    @Override
    public void addTo(Router router) {
        router.add("GET", ROOT + "/list", this::shown)
                .add("GET", ROOT + "/roles", this::shown)
                .add("POST", ROOT + "/config", this::configure)
                .add("POST", ROOT + "/roles", this::setRoles)
                .add("DELETE", ROOT + "/delete/{store}", this::forget)
                .add("PUT", RANGE_JOB, this::addJob)
                .add("DELETE", RANGE_JOB, this::cancelJob);
    }

    private static HttpReply failed(Throwable failure) {
        Throwable cause = KvException.unwrapped(failure);
        if (cause instanceof SchedulerRefused refused) {
            switch (refused.problem()) {
                case NOT_FOUND -> {
                    return Replies.notFound();
                }
                case NOT_CONFIGURABLE -> {
                    return HttpReply.of(200, Replies.TEXT, refused.getMessage());
                }
                case NO_ID -> {
                    Map<String, Object> error = new LinkedHashMap<>();
                    error.put("class", 0L);
                    error.put("code", 0L);
                    error.put("message", refused.getMessage());
                    error.put("rfccode", "PD:typeutil:ErrBytesToUint64");
                    return Replies.tree(400, error);
                }
                default -> {}
            }
        }
        return ClusterRoutes.isMissing(cause)
                ? Replies.message(406, ClusterRoutes.text(cause))
                : ClusterRoutes.failed(cause);
    }

    private CompletionStage<HttpReply> shown(HttpCall call, List<String> variables) {
        return schedulers
                .config(variables.get(0))
                .thenApply(
                        config ->
                                config == null
                                        ? HttpReply.of(200, Replies.TEXT, "not implements")
                                        : Replies.tree(200, config))
                .exceptionally(SchedulerConfigEndpoints::failed);
    }

    private CompletionStage<HttpReply> configure(HttpCall call, List<String> variables) {
        String name = variables.get(0);
        Map<String, Object> input;
        try {
            input = JsonBody.object(call);
        } catch (BadBody e) {
            return CompletableFuture.completedFuture(
                    DECODING.contains(name) ? Replies.message(500, e.getMessage()) : e.reply());
        }
        boolean plain = name.equals(SchedulerType.BALANCE_HOT_REGION.text());
        return schedulers
                .configure(name, new SchedulerOptions(input))
                .thenApply(
                        answer ->
                                plain
                                        ? HttpReply.of(200, PLAIN, answer)
                                        : Replies.tree(200, answer))
                .exceptionally(failure -> plain ? plainly(failure) : failed(failure));
    }

    /**
     * Like {@link #failed}, for endpoints with plain-text responses: an invalid value is reported
     * as plain text too.
     */
    private static HttpReply plainly(Throwable failure) {
        return KvException.unwrapped(failure) instanceof SchedulerRefused refused
                        && refused.problem() == SchedulerRefused.Problem.INVALID
                ? HttpReply.of(400, PLAIN, refused.getMessage())
                : failed(failure);
    }

    private CompletionStage<HttpReply> setRoles(HttpCall call, List<String> variables) {
        Map<String, Object> input = new LinkedHashMap<>();
        try {
            input.put("roles", JsonBody.list(call, "Go value of type []string"));
        } catch (BadBody e) {
            return CompletableFuture.completedFuture(e.reply());
        }
        return schedulers
                .configure(variables.get(0), new SchedulerOptions(input))
                .thenApply(answer -> HttpReply.of(200, PLAIN, answer))
                .exceptionally(SchedulerConfigEndpoints::plainly);
    }

    private CompletionStage<HttpReply> forget(HttpCall call, List<String> variables) {
        long id;
        try {
            id = GoNumbers.id(variables.get(1));
        } catch (Refusal e) {
            return CompletableFuture.completedFuture(FailureReplies.failed(e));
        }
        return schedulers
                .removeStore(variables.get(0), id)
                .thenApply(answer -> Replies.tree(200, answer))
                .exceptionally(SchedulerConfigEndpoints::failed);
    }

    private CompletionStage<HttpReply> addJob(HttpCall call, List<String> variables) {
        CompletableFuture<String> added;
        try {
            added = schedulers.addJob(new SchedulerOptions(JsonBody.object(call)));
        } catch (BadBody e) {
            return CompletableFuture.completedFuture(e.reply());
        } catch (Refusal e) {
            return CompletableFuture.completedFuture(FailureReplies.failed(e));
        }
        return added.thenApply(answer -> Replies.tree(200, answer))
                .exceptionally(SchedulerConfigEndpoints::failed);
    }

    private CompletionStage<HttpReply> cancelJob(HttpCall call, List<String> variables) {
        String id = Query.first(call, "job-id");
        if (id.isEmpty()) {
            return CompletableFuture.completedFuture(Replies.message(400, "job-id is required"));
        }
        long job;
        try {
            job = Long.parseUnsignedLong(id);
        } catch (NumberFormatException e) {
            return CompletableFuture.completedFuture(Replies.message(400, "invalid job-id"));
        }
        return schedulers
                .cancelJob(job)
                .thenApply(answer -> Replies.tree(200, answer))
                .exceptionally(SchedulerConfigEndpoints::failed);
    }
}
