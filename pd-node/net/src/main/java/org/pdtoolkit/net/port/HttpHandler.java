package org.pdtoolkit.net.port;

import java.util.concurrent.CompletionStage;

/** Handles the HTTP/1.1 requests of the client port. */
public interface HttpHandler {
    /**
     * Handles one request. The requests of a connection arrive one at a time.
     *
     * <p>Runs on an event loop and must not block. The stage may complete on any thread. A failed
     * stage is logged and returns status 500 without the exception message.
     */
    CompletionStage<HttpReply> handle(HttpCall call);
}
