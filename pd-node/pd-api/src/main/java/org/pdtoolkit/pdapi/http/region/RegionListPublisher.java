package org.pdtoolkit.pdapi.http.region;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.net.port.HttpField;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;

/**
 * Streams a list of regions as JSON, one chunk at a time as the client reads. The body for a
 * million regions is half a gigabyte.
 */
final class RegionListPublisher implements Flow.Publisher<List<ByteBuffer>> {
    /** Regions per chunk; about 100 KiB. */
    private static final int CHUNK_REGIONS = 256;

    private static final List<HttpField> FIELDS =
            List.of(new HttpField("Content-Type", "application/octet-stream"));

    private final int count;
    private final Iterator<Region> regions;

    private final Executor writers;

    private RegionListPublisher(int count, Iterator<Region> regions, Executor writers) {
        this.count = count;
        this.regions = regions;
        this.writers = writers;
    }

    /**
     * Returns a response that streams the given regions.
     *
     * @param regions the regions; a null element is written as an empty placeholder
     * @param writers the executor that serializes the chunks
     */
    static HttpReply reply(List<Region> regions, Executor writers) {
        return reply(regions.size(), regions.iterator(), writers);
    }

    /** Returns a response with all regions in key order. */
    static HttpReply all(RegionReader regions, Executor writers) {
        return reply(regions.size(), new SnapshotIterator(regions), writers);
    }

    private static HttpReply reply(int count, Iterator<Region> regions, Executor writers) {
        return HttpReply.streamed(200, FIELDS, new RegionListPublisher(count, regions, writers));
    }

    /** Iterates over a snapshot in batches, without copying all regions into a list. */
    private static final class SnapshotIterator implements Iterator<Region> {
        private final RegionReader regions;
        private Iterator<Region> some;
        private Bytes reached = Bytes.EMPTY;
        private boolean atEnd;

        SnapshotIterator(RegionReader regions) {
            this.regions = regions;
            next(KeySpan.ALL);
        }

        private void next(KeySpan span) {
            List<Region> found = regions.scan(span, CHUNK_REGIONS);
            some = found.iterator();
            reached = found.isEmpty() ? Bytes.EMPTY : found.get(found.size() - 1).endKey();
            atEnd = reached.isEmpty();
        }

        @Override
        public boolean hasNext() {
            if (!some.hasNext() && !atEnd) {
                next(new KeySpan(reached, Bytes.EMPTY));
            }
            return some.hasNext();
        }

        @Override
        public Region next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return some.next();
        }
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
                writers.execute(this::write);
            } catch (RejectedExecutionException e) {
                client.onError(e);
            }
        }

        private void write() {
            if (cancelled) {
                return;
            }
            String head = begun ? "" : "{\"count\":" + count + ",\"regions\":[";
            byte[] piece = chunk(begun);
            begun = true;
            boolean last = !regions.hasNext();
            // Ignore further requests after the last chunk.
            cancelled = last;
            client.onNext(List.of(buffer(head), ByteBuffer.wrap(piece), buffer(last ? "]}" : "")));
            if (last) {
                client.onComplete();
            }
        }

        private byte[] chunk(boolean further) {
            return GoJson.compact(
                    json -> {
                        for (int i = 0; i < CHUNK_REGIONS && regions.hasNext(); i++) {
                            if (further || i > 0) {
                                json.writeRaw(',');
                            }
                            RegionJson.write(json, regions.next());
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
