package org.pdtoolkit.pdapi.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadBody;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.schedule.rule.RuleRefused;
import org.pdtoolkit.schedule.scheduler.SchedulerRefused;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Adds pages that ask the cluster or change it. What such a page throws, or what its future fails
 * with, is answered in PD's form.
 */
public final class ClusterRoutes {
    private final Router router;
    private final BooleanSupplier known;

    public ClusterRoutes(Router router, PdCluster cluster) {
        this(router, cluster::bootstrapped);
    }

    /**
     * @param known whether this member can answer for the cluster
     */
    public ClusterRoutes(Router router, BooleanSupplier known) {
        this.router = router;
        this.known = known;
    }

    /** A page that is not even asked before the cluster has its first store. */
    public ClusterRoutes add(String method, String path, HttpEndpoint page) {
        return always(
                method,
                path,
                (call, variables) ->
                        known.getAsBoolean() ? page.answer(call, variables) : notBootstrapped());
    }

    /** A page that looks at the request first. */
    public ClusterRoutes always(String method, String path, HttpEndpoint page) {
        router.add(
                method,
                PdApi.V1 + path,
                (call, variables) -> {
                    CompletionStage<HttpReply> answer;
                    try {
                        answer = page.answer(call, variables);
                    } catch (RuntimeException e) {
                        answer = CompletableFuture.failedFuture(e);
                    }
                    return answer.exceptionally(ClusterRoutes::failed);
                });
        return this;
    }

    private static CompletionStage<HttpReply> notBootstrapped() {
        return CompletableFuture.completedFuture(
                Replies.refusal(ErrorCatalogue.CLUSTER_NOT_BOOTSTRAPPED));
    }

    public static HttpReply failed(Throwable failure) {
        Throwable cause = KvException.unwrapped(failure);
        if (cause instanceof BadBody bad) {
            return bad.reply();
        }
        if (cause instanceof RuleRefused refused) {
            boolean together = refused.kind() == RuleRefused.Kind.LIST;
            return Replies.message(together ? 500 : 400, refused.getMessage());
        }
        if (cause instanceof SchedulerRefused refused) {
            return Replies.message(SchedulerTexts.status(refused), SchedulerTexts.of(refused));
        }
        return isMissing(cause)
                ? Replies.refusal(ErrorCatalogue.CLUSTER_NOT_BOOTSTRAPPED)
                : FailureReplies.failed(cause);
    }

    /** What is said of a failure, whatever the form. */
    public static String text(Throwable cause) {
        if (isMissing(cause)) {
            return ErrorCatalogue.CLUSTER_NOT_BOOTSTRAPPED.namedText();
        }
        return FailureReplies.failureText(cause);
    }

    /** PD has the same words for a follower that was asked to answer by itself. */
    public static boolean isMissing(Throwable cause) {
        return cause instanceof PlacementException refused
                && (refused.error() == PlacementError.NOT_BOOTSTRAPPED
                        || refused.error() == PlacementError.NOT_LEADER);
    }
}
