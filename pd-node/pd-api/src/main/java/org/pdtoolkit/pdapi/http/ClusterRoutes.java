package org.pdtoolkit.pdapi.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadRequestException;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.schedule.rule.RuleRefused;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Registers {@code /pd/api/v1} endpoints that read or change the cluster. If an endpoint fails,
 * synchronously or asynchronously, the exception becomes a response in PD's error format.
 */
public final class ClusterRoutes {
    private final Router router;
    private final BooleanSupplier known;

    public ClusterRoutes(Router router, PdCluster cluster) {
        this(router, cluster::bootstrapped);
    }

    /**
     * Creates a registrar with a custom bootstrap check.
     *
     * @param known returns whether this member can serve cluster requests
     */
    public ClusterRoutes(Router router, BooleanSupplier known) {
        this.router = router;
        this.known = known;
    }

    /** Adds an endpoint that is called only after the cluster is bootstrapped. */
    public ClusterRoutes add(Route<?> route, HttpEndpoint endpoint) {
        return addUnchecked(
                route,
                (call, variables) ->
                        known.getAsBoolean()
                                ? endpoint.handle(call, variables)
                                : notBootstrapped());
    }

    /** Adds an endpoint that is called even if the cluster is not bootstrapped. */
    public ClusterRoutes addUnchecked(Route<?> route, HttpEndpoint endpoint) {
        router.add(
                route,
                (call, variables) -> {
                    CompletionStage<HttpReply> response;
                    try {
                        response = endpoint.handle(call, variables);
                    } catch (RuntimeException e) {
                        response = CompletableFuture.failedFuture(e);
                    }
                    return response.exceptionally(ClusterRoutes::failed);
                });
        return this;
    }

    private static CompletionStage<HttpReply> notBootstrapped() {
        return CompletableFuture.completedFuture(
                HttpResponses.error(ErrorCatalogue.CLUSTER_NOT_BOOTSTRAPPED));
    }

    public static HttpReply failed(Throwable failure) {
        Throwable cause = KvException.unwrapped(failure);
        if (cause instanceof BadRequestException bad) {
            return bad.reply();
        }
        if (cause instanceof RuleRefused refused) {
            boolean together = refused.kind() == RuleRefused.Kind.LIST;
            return HttpResponses.message(together ? 500 : 400, refused.getMessage());
        }
        if (cause instanceof SchedulerRequestException refused) {
            return HttpResponses.message(
                    SchedulerErrors.status(refused), SchedulerErrors.message(refused));
        }
        return isNotBootstrapped(cause)
                ? HttpResponses.error(ErrorCatalogue.CLUSTER_NOT_BOOTSTRAPPED)
                : FailureReplies.failed(cause);
    }

    /**
     * Builds the response to a failure for an endpoint that has its own status or format.
     *
     * @param format builds the response from the message of the failure
     */
    public static HttpReply failed(Throwable failure, Function<String, HttpReply> format) {
        Throwable cause = KvException.unwrapped(failure);
        HttpReply reply = format.apply(text(cause));
        return isNotBootstrapped(cause)
                ? reply.withError(ErrorCatalogue.CLUSTER_NOT_BOOTSTRAPPED)
                : FailureReplies.withErrorOf(reply, cause);
    }

    /** Returns a failure's message as a JSON string, with the given status. */
    public static HttpReply failed(Throwable failure, int status) {
        return failed(failure, text -> HttpResponses.message(status, text));
    }

    /** Returns the client message for a failure, without an HTTP status or JSON wrapping. */
    private static String text(Throwable cause) {
        if (isNotBootstrapped(cause)) {
            return ErrorCatalogue.CLUSTER_NOT_BOOTSTRAPPED.namedText();
        }
        return FailureReplies.failureText(cause);
    }

    /**
     * Returns whether the failure is reported as "not bootstrapped". PD also returns that error
     * from a follower that is asked to serve a request instead of forwarding it.
     */
    public static boolean isNotBootstrapped(Throwable cause) {
        return cause instanceof PlacementException refused
                && (refused.error() == PlacementError.NOT_BOOTSTRAPPED
                        || refused.error() == PlacementError.NOT_LEADER);
    }
}
