package org.pdtoolkit.pdapi.http.region;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import org.pdtoolkit.net.port.FiniteBody;
import org.pdtoolkit.net.rest.GoJson;

/**
 * Streams a JSON object whose last field is a long list, one chunk at a time as the client reads.
 */
final class JsonListPublisher<T> implements FiniteBody {
    /** Elements per chunk; about 100 KiB. */
    static final int CHUNK_ELEMENTS = 256;

    /** Writes one element of the list. */
    interface ElementWriter<T> {
        void write(JsonGenerator json, T element) throws IOException;
    }

    private final String head;
    private final Iterator<T> elements;
    private final ElementWriter<T> format;
    private final Executor writers;

    /**
     * Creates a publisher for one subscriber.
     *
     * @param head the JSON up to and including the opening bracket of the list
     * @param writers the executor that advances the iterator and serializes the chunks
     */
    JsonListPublisher(
            String head, Iterator<T> elements, ElementWriter<T> format, Executor writers) {
        this.head = head;
        this.elements = elements;
        this.format = format;
        this.writers = writers;
    }

    @Override
    public void subscribe(Flow.Subscriber<? super List<ByteBuffer>> client) {
        client.onSubscribe(new ChunkSubscription(client));
    }

    /**
     * Serializes chunks on demand. The HTTP server requests the next chunk only after it has
     * received the previous one, so only one thread runs here at a time.
     */
    private final class ChunkSubscription implements Flow.Subscription {
        private final Flow.Subscriber<? super List<ByteBuffer>> client;
        private boolean begun;
        private volatile boolean cancelled;

        ChunkSubscription(Flow.Subscriber<? super List<ByteBuffer>> client) {
            this.client = client;
        }

        @Override
        public void request(long n) {
            try {
                writers.execute(this::writeOrFail);
            } catch (RejectedExecutionException e) {
                client.onError(e);
            }
        }

        private void writeOrFail() {
            try {
                write();
            } catch (RuntimeException e) {
                client.onError(e);
            }
        }

        private void write() {
            if (cancelled) {
                return;
            }
            String start = begun ? "" : head;
            byte[] piece = chunk(begun);
            begun = true;
            boolean last = !elements.hasNext();
            // Ignore further requests after the last chunk.
            cancelled = last;
            client.onNext(List.of(buffer(start), ByteBuffer.wrap(piece), buffer(last ? "]}" : "")));
            if (last) {
                client.onComplete();
            }
        }

        private byte[] chunk(boolean further) {
            return GoJson.compact(
                    json -> {
                        for (int i = 0; i < CHUNK_ELEMENTS && elements.hasNext(); i++) {
                            if (further || i > 0) {
                                json.writeRaw(',');
                            }
                            format.write(json, elements.next());
                        }
                    });
        }

        @Override
        public void cancel() {
            cancelled = true;
        }
    }

    private static ByteBuffer buffer(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
