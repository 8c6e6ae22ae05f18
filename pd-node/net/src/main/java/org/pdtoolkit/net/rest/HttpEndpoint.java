package org.pdtoolkit.net.rest;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;

/** Handles the requests of one route. */
public interface HttpEndpoint {
    /**
     * Handles a request.
     *
     * @param variables decoded values of the route's placeholders, in order
     */
    CompletionStage<HttpReply> handle(HttpCall call, List<String> variables);
}
