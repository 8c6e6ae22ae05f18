package org.pdtoolkit.net.port;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * The server's side of a WebSocket; see {@link HttpReply#upgrade}. The port subscribes after the
 * handshake, and sends each item as one text message. Completion closes the WebSocket, and a
 * disconnect cancels the subscription.
 */
public interface WebSocketSession extends Flow.Publisher<List<ByteBuffer>> {
    /**
     * Handles a text or binary message. Must not block.
     *
     * @return completes when the session is ready for the next message. Until then, a large message
     *     counts against the memory budget
     */
    CompletionStage<?> receive(byte[] message);
}
