package org.pdtoolkit.net.port;

import java.util.function.LongConsumer;

/**
 * Told the size of each message that passes gRPC by, and so its tracers. Thread: any.
 *
 * @param received of those that clients send
 * @param sent of the answers
 */
public record ByteCount(LongConsumer received, LongConsumer sent) {
    static final ByteCount NONE = new ByteCount(bytes -> {}, bytes -> {});
}
