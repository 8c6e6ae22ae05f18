package org.pdtoolkit.net.port;

import java.util.function.LongConsumer;

/**
 * Callbacks that count the bytes of messages that bypass gRPC and its tracers. Called from any
 * thread.
 *
 * @param received called with the size of each request
 * @param sent called with the size of each response
 */
public record ByteCount(LongConsumer received, LongConsumer sent) {
    static final ByteCount NONE = new ByteCount(bytes -> {}, bytes -> {});
}
