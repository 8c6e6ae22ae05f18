package org.pdtoolkit.net.port;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Flow;

/**
 * A streamed response body that ends without waiting for events. Unlike other streams, it is still
 * sent to a client that has half-closed the connection, as {@code nc} does after its input.
 */
public interface FiniteBody extends Flow.Publisher<List<ByteBuffer>> {}
