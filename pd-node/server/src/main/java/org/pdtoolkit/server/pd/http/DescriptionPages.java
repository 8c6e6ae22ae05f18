package org.pdtoolkit.server.pd.http;

import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.server.pd.access.OpenApi;
import org.pdtoolkit.server.port.HttpReply;
import org.pdtoolkit.server.rest.Page;
import org.pdtoolkit.server.rest.Pages;
import org.pdtoolkit.server.rest.Replies;
import org.pdtoolkit.server.rest.Router;

/** The OpenAPI description, also where builds of PD with Swagger have theirs. */
public final class DescriptionPages implements Pages {
    static final String PATH = PdApi.V1 + "/openapi.json";

    /** Made when it is first asked for. */
    private static final class Made {
        static final HttpReply REPLY = Replies.tree(200, OpenApi.document());
    }

    @Override
    public void addTo(Router router) {
        // Not on the network loop, which also gives out timestamps.
        Page page = (call, variables) -> CompletableFuture.supplyAsync(() -> Made.REPLY);
        router.add("GET", PATH, page).add("GET", "/swagger/doc.json", page);
    }
}
