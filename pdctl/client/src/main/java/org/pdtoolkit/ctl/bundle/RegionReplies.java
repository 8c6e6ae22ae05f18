package org.pdtoolkit.ctl.bundle;

import static org.pdtoolkit.api.RegionLine.endKey;
import static org.pdtoolkit.api.RegionLine.startKey;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.RegionLine;
import org.pdtoolkit.ctl.client.CtlException;

/** Computes the responses of PD's region endpoints from the region list of a bundle. */
record RegionReplies(RegionFiles regions, boolean redacted) {
    private static final int LIMIT_DEFAULT = 16;
    private static final int LIMIT_MAX = 10_240;
    private static final long KEYS_BOUND_MIN = 1_000;
    private static final int CHUNK_CHARS = 1 << 16;

    /**
     * Returns the response, or {@code null} if the region list does not determine it.
     *
     * @param streamed whether the caller parses the body as it arrives. The regions of a store are
     *     then in key order, and the count of a list of unlimited length follows it
     */
    Reply reply(Query query, boolean streamed) {
        String last = query.lastSegment();
        if (query.is(RegionApi.REGIONS)) {
            return list(regions.all(), streamed);
        } else if (query.is(RegionApi.SCAN)) {
            return scan(query);
        } else if (query.is(RegionApi.SIZE_HISTOGRAM)) {
            return histogram(RegionLine::size, query, 1);
        } else if (query.is(RegionApi.KEYS_HISTOGRAM)) {
            return histogram(RegionLine::keys, query, KEYS_BOUND_MIN);
        } else if (query.is(RegionApi.BY_ID)) {
            return one(byId(last), last);
        } else if (query.path().equals(RegionApi.BY_KEY.prefix() + last)) {
            return one(byKey(checked(Query.hex(last))), Query.hex(last));
        } else if (query.is(RegionApi.SIBLINGS)) {
            return siblings(last);
        } else if (query.is(RegionApi.OF_STORE)) {
            return ofStore(last, query.first("type"), streamed);
        }
        return RegionLine.measure(query.is(RegionApi.TOP) ? last : "")
                .map(measure -> counted(largest(measure, limit(query))))
                .orElse(null);
    }

    private static int limit(Query query) {
        return (int) Math.min(query.number("limit", LIMIT_DEFAULT), LIMIT_MAX);
    }

    private static Reply one(String region, String asked) {
        return region == null ? Reply.notFound("region " + asked) : Reply.of(200, region);
    }

    private static String first(Iterable<String> found) {
        Iterator<String> iterator = found.iterator();
        return iterator.hasNext() ? iterator.next() : null;
    }

    private String byId(String id) {
        return first(regions.from("", region -> RegionLine.hasId(region, id)));
    }

    private String byKey(String key) {
        String region = first(regions.from(key, any -> true));
        return region != null && startKey(region).compareToIgnoreCase(key) <= 0 ? region : null;
    }

    /** Rejects a real key in a redacted bundle, where it would select an unrelated region. */
    private String checked(String key) {
        if (!redacted || key.isEmpty()) {
            return key;
        }
        String region = byKey(key);
        if (region != null && startKey(region).equalsIgnoreCase(key) || endingAt(key) != null) {
            return key;
        }
        throw CtlException.failed(
                "cannot look up key " + key + ": the keys in this bundle are redacted",
                "look up the region by id, or use a start or end key as the bundle shows it");
    }

    private String endingAt(String key) {
        // Without its last digit, the key sorts before itself and after all shorter keys.
        String before = key.substring(0, key.length() - 1);
        String region =
                first(
                        regions.from(
                                before,
                                r ->
                                        endKey(r).isEmpty()
                                                || endKey(r).compareToIgnoreCase(key) >= 0));
        return region != null && endKey(region).equalsIgnoreCase(key) ? region : null;
    }

    private Reply scan(Query query) {
        String end = checked(Query.hex(query.first("end_key")));
        int limit = limit(query);
        Iterable<String> from = regions.from(checked(Query.hex(query.first("key"))), any -> true);
        Iterable<String> found =
                () ->
                        stream(from)
                                .takeWhile(r ->
                                        end.isEmpty() || startKey(r).compareToIgnoreCase(end) < 0)
                                .limit(limit > 0 ? limit : Long.MAX_VALUE)
                                .iterator();
        return counted(limit > 0 ? stream(found).toList() : found);
    }

    private Reply siblings(String id) {
        String region = byId(id);
        if (region == null) {
            return Reply.notFound("region " + id);
        }
        String previous = startKey(region).isEmpty() ? null : endingAt(startKey(region));
        String next = endKey(region).isEmpty() ? null : byKey(endKey(region));
        return counted(
                Stream.of(previous, next).map(r -> r == null ? RegionLine.NONE : r).toList());
    }

    /** Lists the regions that a store leads first, and those in which it is a learner last. */
    private Reply ofStore(String store, String type, boolean streamed) {
        Predicate<String> any = r -> RegionLine.hasPeerOn(r, store);
        Predicate<String> leads = r -> RegionLine.hasLeaderOn(r, store);
        Predicate<String> learns = r -> RegionLine.hasLearnerOn(r, store);
        List<Predicate<String>> parts =
                switch (type) {
                    case "", "all" ->
                            streamed
                                    ? List.of(any)
                                    : List.of(leads, any.and(leads.or(learns).negate()), learns);
                    case "leader" -> List.of(leads);
                    case "learner" -> List.of(learns);
                    case "pending" -> List.of(r -> RegionLine.hasPendingPeerOn(r, store));
                    default -> null;
                };
        if (parts == null) {
            return null;
        }
        return list(
                () ->
                        parts.stream()
                                .map(part -> stream(regions.from("", part)))
                                .reduce(Stream::concat)
                                .orElseThrow()
                                .iterator(),
                streamed);
    }

    private List<String> largest(ToLongFunction<String> measure, int limit) {
        record Ranked(long value, long id, String region) {}
        Comparator<Ranked> rising =
                Comparator.comparing(Ranked::value, Long::compareUnsigned)
                        .thenComparing(Ranked::id, (a, b) -> Long.compareUnsigned(b, a));
        PriorityQueue<Ranked> best = new PriorityQueue<>(rising);
        for (String region : regions.all()) {
            best.add(new Ranked(measure.applyAsLong(region), RegionLine.id(region), region));
            if (best.size() > limit) {
                best.remove();
            }
        }
        return best.stream().sorted(rising.reversed()).map(Ranked::region).toList();
    }

    private Reply histogram(ToLongFunction<String> measure, Query query, long boundMin) {
        long bound = Math.max(boundMin, query.number("bound", boundMin));
        Map<Long, Long> counts = new TreeMap<>();
        for (String region : regions.all()) {
            counts.merge(measure.applyAsLong(region) / bound, 1L, Long::sum);
        }
        record Column(long start, long end, long count) {}
        List<Column> columns = new ArrayList<>();
        counts.forEach(
                (i, count) -> columns.add(new Column(i * bound, (i + 1) * bound - 1, count)));
        return Reply.json(columns);
    }

    private static Stream<String> stream(Iterable<String> regions) {
        return StreamSupport.stream(regions.spliterator(), false);
    }

    private static Reply list(Iterable<String> found, boolean streamed) {
        return streamed ? lazy(null, found.iterator()) : counted(found);
    }

    /** Reads the regions twice, because PD writes the count first. */
    private static Reply counted(Iterable<String> found) {
        return lazy(stream(found).count(), found.iterator());
    }

    private static Reply lazy(Long count, Iterator<String> found) {
        return new Reply(200, new SequenceInputStream(new Chunks(count, found)));
    }

    /** The parts of a region list, each built when it is read. */
    private static final class Chunks implements Enumeration<InputStream> {
        private final Iterator<String> regions;
        private final StringBuilder text;
        private final boolean counted;
        private long count;
        private boolean ended;

        Chunks(Long known, Iterator<String> regions) {
            this.counted = known != null;
            this.text =
                    new StringBuilder(counted ? "{\"count\":" + known + "," : "{")
                            .append("\"regions\":[");
            this.regions = regions;
        }

        @Override
        public boolean hasMoreElements() {
            return !ended;
        }

        @Override
        public InputStream nextElement() {
            while (text.length() < CHUNK_CHARS && regions.hasNext()) {
                text.append(count++ == 0 ? "" : ",").append(regions.next());
            }
            ended = !regions.hasNext();
            String end = counted ? "]}" : "],\"count\":" + count + "}";
            byte[] chunk =
                    text.append(ended ? end : "").toString().getBytes(StandardCharsets.UTF_8);
            text.setLength(0);
            return new ByteArrayInputStream(chunk);
        }
    }
}
