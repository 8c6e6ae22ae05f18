package org.pdtoolkit.pdapi.http;

import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.access.OpenApi;

/** The OpenAPI description, also where builds of PD with Swagger have theirs. */
public final class DescriptionEndpoints implements HttpEndpoints {
    static final String PATH = PdApi.V1 + "/openapi.json";

    /** Made when it is first asked for. */
    private static final class Made {
        static final HttpReply REPLY = Replies.tree(200, OpenApi.document());
    }

    @Override
    public void addTo(Router router) {
        // Not on the network loop, which also gives out timestamps.
        HttpEndpoint page = (call, variables) -> CompletableFuture.supplyAsync(() -> Made.REPLY);
        router.add("GET", PATH, page).add("GET", "/swagger/doc.json", page);
    }
}
