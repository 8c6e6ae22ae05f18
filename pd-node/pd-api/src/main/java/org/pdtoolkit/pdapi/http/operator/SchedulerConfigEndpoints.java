package org.pdtoolkit.pdapi.http.operator;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.cluster.operator.SchedulerOptions;
import org.pdtoolkit.cluster.operator.SchedulerRequests;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadRequestException;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.wire.ApiException;

/**
 * Endpoints under {@code /scheduler-config} that read and change a scheduler's configuration. As in
 * PD, they return 404 for a scheduler that is not running, and a plain-text notice for a scheduler
 * without configuration.
 */
public final class SchedulerConfigEndpoints implements HttpEndpoints {

    private static final String PLAIN = "text/plain; charset=UTF-8";

    /**
     * Schedulers for which an invalid JSON body returns 500, because their handlers in PD decode
     * the body themselves.
     */
    private static final Set<String> OWN_DECODER =
            Set.of(SchedulerType.BALANCE_LEADER.text(), SchedulerType.BALANCE_HOT_REGION.text());

    private final SchedulerRequests schedulers;

    public SchedulerConfigEndpoints(SchedulerRequests schedulers) {
        this.schedulers = schedulers;
    }

    @Override
    public void addTo(Router router) {
        router.add(SchedulingApi.CONFIG, this::getConfig)
                .add(SchedulingApi.ROLES, this::getConfig)
                .add(SchedulingApi.SET_CONFIG, this::configure)
                .add(SchedulingApi.SET_ROLES, this::setRoles)
                .add(SchedulingApi.REMOVE_STORE, this::removeStore)
                .add(SchedulingApi.ADD_JOB, this::addJob)
                .add(SchedulingApi.CANCEL_JOB, this::cancelJob);
    }

    private static HttpReply failed(Throwable failure) {
        Throwable cause = KvException.unwrapped(failure);
        if (cause instanceof SchedulerRequestException refused) {
            switch (refused.problem()) {
                case NOT_FOUND -> {
                    return HttpResponses.notFound();
                }
                case NOT_CONFIGURABLE -> {
                    return HttpReply.of(200, HttpResponses.TEXT, refused.getMessage());
                }
                case NO_ID -> {
                    Map<String, Object> error = new LinkedHashMap<>();
                    error.put("class", 0L);
                    error.put("code", 0L);
                    error.put("message", refused.getMessage());
                    error.put("rfccode", "PD:typeutil:ErrBytesToUint64");
                    return HttpResponses.tree(400, error);
                }
                default -> {}
            }
        }
        return ClusterRoutes.isNotBootstrapped(cause)
                ? ClusterRoutes.failed(cause, 406)
                : ClusterRoutes.failed(cause);
    }

    private CompletionStage<HttpReply> getConfig(HttpCall call, List<String> variables) {
        String name = variables.get(0);
        return (call.rawQuery().equals("stored=true")
                        ? schedulers.storedConfig(name)
                        : schedulers.config(name))
                .thenApply(config ->
                        config == null
                                ? HttpReply.of(200, HttpResponses.TEXT, "not implements")
                                : HttpResponses.tree(200, config))
                .exceptionally(SchedulerConfigEndpoints::failed);
    }

    private CompletionStage<HttpReply> configure(HttpCall call, List<String> variables) {
        String name = variables.get(0);
        Map<String, Object> input;
        try {
            input = JsonBody.object(call);
        } catch (BadRequestException e) {
            return CompletableFuture.completedFuture(
                    OWN_DECODER.contains(name) ? ClusterRoutes.failed(e, 500) : e.reply());
        }
        boolean plain = name.equals(SchedulerType.BALANCE_HOT_REGION.text());
        return schedulers
                .configure(name, new SchedulerOptions(input))
                .thenApply(answer ->
                        plain ? HttpReply.of(200, PLAIN, answer) : HttpResponses.tree(200, answer))
                .exceptionally(failure -> plain ? failedAsText(failure) : failed(failure));
    }

    /**
     * Converts a failure to a response for an endpoint that responds in plain text. Unlike {@link
     * #failed}, reports an invalid value as plain text.
     */
    private static HttpReply failedAsText(Throwable failure) {
        return KvException.unwrapped(failure) instanceof SchedulerRequestException refused
                        && refused.problem() == SchedulerRequestException.Problem.INVALID
                ? HttpReply.of(400, PLAIN, refused.getMessage())
                : failed(failure);
    }

    private CompletionStage<HttpReply> setRoles(HttpCall call, List<String> variables) {
        Map<String, Object> input = new LinkedHashMap<>();
        try {
            input.put("roles", JsonBody.list(call, "Go value of type []string"));
        } catch (BadRequestException e) {
            return CompletableFuture.completedFuture(e.reply());
        }
        return schedulers
                .configure(variables.get(0), new SchedulerOptions(input))
                .thenApply(answer -> HttpReply.of(200, PLAIN, answer))
                .exceptionally(SchedulerConfigEndpoints::failedAsText);
    }

    private CompletionStage<HttpReply> removeStore(HttpCall call, List<String> variables) {
        long id;
        try {
            id = GoNumbers.parseId(variables.get(1));
        } catch (ApiException e) {
            return CompletableFuture.completedFuture(FailureReplies.failed(e));
        }
        return schedulers
                .removeStore(variables.get(0), id)
                .thenApply(answer -> HttpResponses.tree(200, answer))
                .exceptionally(SchedulerConfigEndpoints::failed);
    }

    private CompletionStage<HttpReply> addJob(HttpCall call, List<String> variables) {
        CompletableFuture<String> added;
        try {
            added = schedulers.addJob(new SchedulerOptions(JsonBody.object(call)));
        } catch (BadRequestException e) {
            return CompletableFuture.completedFuture(e.reply());
        } catch (ApiException e) {
            return CompletableFuture.completedFuture(FailureReplies.failed(e));
        }
        return added.thenApply(answer -> HttpResponses.tree(200, answer))
                .exceptionally(SchedulerConfigEndpoints::failed);
    }

    private CompletionStage<HttpReply> cancelJob(HttpCall call, List<String> variables) {
        String id = Query.first(call, "job-id");
        if (id.isEmpty()) {
            return CompletableFuture.completedFuture(
                    HttpResponses.message(400, "job-id is required"));
        }
        long job;
        try {
            job = Long.parseUnsignedLong(id);
        } catch (NumberFormatException e) {
            return CompletableFuture.completedFuture(HttpResponses.message(400, "invalid job-id"));
        }
        return schedulers
                .cancelJob(job)
                .thenApply(answer -> HttpResponses.tree(200, answer))
                .exceptionally(SchedulerConfigEndpoints::failed);
    }
}
