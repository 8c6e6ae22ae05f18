package org.pdtoolkit.pdapi.http.region;

import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.Executor;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.net.port.HttpField;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;

/**
 * Streams a list of regions as JSON, one chunk at a time as the client reads. The body for a
 * million regions is half a gigabyte.
 */
final class RegionListPublisher {
    private static final List<HttpField> FIELDS =
            List.of(new HttpField("Content-Type", "application/octet-stream"));

    private RegionListPublisher() {}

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
        String head = "{\"count\":" + count + ",\"regions\":[";
        return HttpReply.streamed(
                200, FIELDS, new JsonListPublisher<>(head, regions, RegionJson::write, writers));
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
            List<Region> found = regions.scan(span, JsonListPublisher.CHUNK_ELEMENTS);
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
}
