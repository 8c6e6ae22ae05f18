package org.pdtoolkit.pdapi.http.region;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import org.pdtoolkit.net.port.FiniteBody;

/**
 * A response body for one client, whose chunks are serialized only as the client reads them. The
 * HTTP server requests a chunk after it has received the previous one, so subclasses need no lock.
 */
abstract class ChunkPublisher implements FiniteBody, Flow.Subscription {
    /** A part of the body, which may be empty. */
    record Chunk(List<ByteBuffer> buffers, boolean last) {}

    private final Executor writers;
    private Flow.Subscriber<? super List<ByteBuffer>> client;
    private volatile boolean ended;

    /** Creates a publisher whose chunks are serialized by {@code writers}. */
    ChunkPublisher(Executor writers) {
        this.writers = writers;
    }

    /** Starts to read the data of the next chunk from another thread. Must not block. */
    CompletableFuture<?> fetch() {
        return CompletableFuture.completedFuture(null);
    }

    /** Serializes the next chunk after {@link #fetch}. A failure of either aborts the response. */
    abstract Chunk nextChunk();

    @Override
    public final void subscribe(Flow.Subscriber<? super List<ByteBuffer>> subscriber) {
        client = subscriber;
        subscriber.onSubscribe(this);
    }

    @Override
    public final void request(long n) {
        if (!ended) {
            CompletableFuture<Void> unused =
                    fetch().thenRunAsync(this::send, writers).exceptionally(this::abort);
        }
    }

    private void send() {
        if (ended) {
            return;
        }
        Chunk chunk = nextChunk();
        if (chunk.last()) {
            ended = true;
        }
        if (chunk.buffers().stream().anyMatch(ByteBuffer::hasRemaining)) {
            client.onNext(chunk.buffers());
        } else {
            // An empty HTTP chunk would end the body.
            request(1);
        }
        if (chunk.last()) {
            client.onComplete();
        }
    }

    private Void abort(Throwable failure) {
        ended = true;
        client.onError(failure);
        return null;
    }

    @Override
    public final void cancel() {
        ended = true;
    }
}
