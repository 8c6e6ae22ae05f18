package org.pdtoolkit.pdapi.http.member;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.placement.PdDatacentres;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Transfers the local TSO allocator of a datacentre to another member. Source: {@code
 * server/api/tso.go} in PD 6.5.
 */
public final class AllocatorEndpoints implements HttpEndpoints {
    private final PdDatacentres datacentres;

    public AllocatorEndpoints(PdDatacentres datacentres) {
        this.datacentres = datacentres;
    }

    @Override
    public void addTo(Router router) {
        router.add(MemberApi.TRANSFER_ALLOCATOR, this::transfer);
    }

    private CompletionStage<HttpReply> transfer(HttpCall call, List<String> variables) {
        if (!datacentres.localTsoEnabled()) {
            // Local TSO is disabled, so respond like the PD versions that have dropped the feature.
            return done(HttpResponses.message(200, "The transfer command is deprecated."));
        }
        String name = Query.first(call, "dcLocation");
        if (name.isEmpty()) {
            return done(HttpResponses.message(400, "dcLocation is undefined"));
        }
        String member = variables.get(0);
        return datacentres
                .transferAllocator(name, member)
                .handle((ordered, failure) ->
                        failure == null
                                ? HttpResponses.message(200, "The transfer command is submitted.")
                                : refusal(failure, name, member));
    }

    private static HttpReply refusal(Throwable failure, String name, String member) {
        if (KvException.unwrapped(failure) instanceof PlacementException refused) {
            switch (refused.error()) {
                case MEMBER_NOT_FOUND -> {
                    return HttpResponses.error(ErrorCatalogue.MEMBER_NOT_FOUND, member);
                }
                case DATACENTRE_NOT_FOUND -> {
                    return HttpResponses.message(
                            500, "dc-location " + name + " haven't been discovered yet");
                }
                default -> {
                    // Other errors get the generic response below.
                }
            }
        }
        return FailureReplies.failed(failure);
    }

    private static CompletionStage<HttpReply> done(HttpReply reply) {
        return CompletableFuture.completedFuture(reply);
    }
}
