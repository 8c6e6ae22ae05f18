package org.pdtoolkit.pdapi.http;

import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.access.OpenApi;

/**
 * Serves the OpenAPI description. It is also available at the path that a Swagger-enabled build of
 * PD uses.
 */
public final class OpenApiEndpoints implements HttpEndpoints {
    static final String PATH = PdApi.V1 + "/openapi.json";

    /** Holds the response, which is built on first use. */
    private static final class Holder {
        static final HttpReply REPLY = HttpResponses.tree(200, OpenApi.document());
    }

    @Override
    public void addTo(Router router) {
        // Build the document off the network event loop, which also serves timestamps.
        HttpEndpoint endpoint =
                (call, variables) -> CompletableFuture.supplyAsync(() -> Holder.REPLY);
        router.add(AdminApi.OPENAPI, endpoint).add(AdminApi.SWAGGER, endpoint);
    }
}
