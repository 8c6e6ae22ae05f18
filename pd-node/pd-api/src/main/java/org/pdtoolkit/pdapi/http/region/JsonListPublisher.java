package org.pdtoolkit.pdapi.http.region;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import org.pdtoolkit.net.rest.GoJson;

/**
 * Streams a JSON object whose last field is a long list, one chunk at a time as the client reads.
 */
final class JsonListPublisher<T> extends ChunkPublisher {
    /** Elements per chunk; about 100 KiB. */
    static final int CHUNK_ELEMENTS = 256;

    /** Writes one element of the list. */
    interface ElementWriter<T> {
        void write(JsonGenerator json, T element) throws IOException;
    }

    private final String head;
    private final Iterator<T> elements;
    private final ElementWriter<T> format;
    private boolean begun;

    /**
     * Creates a publisher for one subscriber.
     *
     * @param head the JSON up to and including the opening bracket of the list
     * @param writers the executor that advances the iterator and serializes the chunks
     */
    JsonListPublisher(
            String head, Iterator<T> elements, ElementWriter<T> format, Executor writers) {
        super(writers);
        this.head = head;
        this.elements = elements;
        this.format = format;
    }

    @Override
    Chunk nextChunk() {
        ByteBuffer start = buffer(begun ? "" : head);
        ByteBuffer middle = ByteBuffer.wrap(GoJson.compact(this::write));
        begun = true;
        boolean last = !elements.hasNext();
        return new Chunk(List.of(start, middle, buffer(last ? "]}" : "")), last);
    }

    private void write(JsonGenerator json) throws IOException {
        for (int i = 0; i < CHUNK_ELEMENTS && elements.hasNext(); i++) {
            if (begun || i > 0) {
                json.writeRaw(',');
            }
            format.write(json, elements.next());
        }
    }

    private static ByteBuffer buffer(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
