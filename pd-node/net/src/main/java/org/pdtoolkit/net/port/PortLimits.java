package org.pdtoolkit.net.port;

import java.time.Duration;

/**
 * Limits and timeouts of the client port.
 *
 * @param connectionsMax maximum open connections; further connections are closed immediately
 * @param handshake timeout for the first bytes of a connection, including the TLS handshake and the
 *     HTTP/2 preface
 * @param httpRequest timeout for receiving a complete HTTP/1.1 request
 * @param httpIdle timeout for an idle HTTP/1.1 connection, and for a stalled response
 * @param headerBytesMax maximum size of the request line, and of the headers
 * @param httpBodyBytesMax maximum size of an HTTP/1.1 request body
 * @param messageBytesMax maximum size of a gRPC message
 * @param streamsMax maximum concurrent calls per HTTP/2 connection
 * @param closeGrace time that calls in progress get to finish when the port closes
 * @param ioThreads number of event loops
 */
public record PortLimits(
        int connectionsMax,
        Duration handshake,
        Duration httpRequest,
        Duration httpIdle,
        int headerBytesMax,
        int httpBodyBytesMax,
        int messageBytesMax,
        int streamsMax,
        Duration closeGrace,
        int ioThreads) {
    /** A larger request is charged to a memory budget, and parsed and delivered on a worker. */
    public static final int SMALL_REQUEST_BYTES = 16 << 10;

    private static final int MIB = 1 << 20;

    /** Covers the TLS state, an incomplete frame and the uncounted {@link ClientMemory}. */
    private static final int HEAP_PER_CONNECTION = 96 << 10;

    /**
     * Returns the default limits, as documented in LIMITS.md. Messages may be as large as in PD if
     * the heap allows it. Only the heap limits an HTTP body, because TiDB sends the rules of all
     * tables that share a placement policy in one request.
     */
    public static PortLimits defaults() {
        return new PortLimits(
                (int) Math.min(10_000, Runtime.getRuntime().maxMemory() / HEAP_PER_CONNECTION),
                Duration.ofSeconds(10),
                Duration.ofSeconds(30),
                Duration.ofMinutes(3),
                64 << 10,
                (int) Math.min(512 * MIB, RequestBudget.PROCESS.requestBytesMax()),
                (int) Math.min(150 * MIB + (512 << 10), RequestBudget.PROCESS.requestBytesMax()),
                1_000,
                Duration.ofSeconds(2),
                // Use one event loop per two cores, because a loop that serves several connections
                // wakes up less often. Measured with four clients on two cores: one loop used 58%
                // of PD's CPU time, and two loops 78%.
                Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    }

    /** Returns a copy for a port with little traffic, which needs only one event loop. */
    public PortLimits withOneThread() {
        return new PortLimits(
                connectionsMax,
                handshake,
                httpRequest,
                httpIdle,
                headerBytesMax,
                httpBodyBytesMax,
                messageBytesMax,
                streamsMax,
                closeGrace,
                1);
    }

    /** Returns a copy with a different gRPC message size limit and stream limit. */
    public PortLimits forMessages(int newMessageBytesMax, int newStreamsMax) {
        return new PortLimits(
                connectionsMax,
                handshake,
                httpRequest,
                httpIdle,
                headerBytesMax,
                httpBodyBytesMax,
                newMessageBytesMax,
                newStreamsMax,
                closeGrace,
                ioThreads);
    }
}
