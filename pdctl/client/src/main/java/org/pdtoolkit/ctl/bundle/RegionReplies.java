package org.pdtoolkit.ctl.bundle;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;

/** Computes the responses of PD's region endpoints from the region list of a bundle. */
final class RegionReplies {
    private static final int LIMIT_DEFAULT = 16;
    private static final int LIMIT_MAX = 10_240;
    private static final long KEYS_BOUND_MIN = 1_000;
    private static final int CHUNK_CHARS = 1 << 16;

    /** The field by which each top list is ordered. A region's JSON has no query counts. */
    private static final Map<String, String> TOP_LISTS =
            Map.of(
                    "regions/writeflow", "written_bytes",
                    "regions/readflow", "read_bytes",
                    "regions/confver", "conf_ver",
                    "regions/version", "version",
                    "regions/size", "approximate_size",
                    "regions/keys", "approximate_keys",
                    "regions/cpu", "cpu_usage");

    /** The placeholder that PD returns for a missing sibling. */
    private static final String NO_REGION =
            "{\"id\":0,\"start_key\":\"\",\"end_key\":\"\",\"leader\":{\"role_name\":\"\"},"
                    + "\"cpu_usage\":0,\"written_bytes\":0,\"read_bytes\":0,\"written_keys\":0,"
                    + "\"read_keys\":0,\"approximate_size\":0,\"approximate_keys\":0,"
                    + "\"approximate_kv_size\":0,\"approximate_columnar_kv_size\":0}";

    private final RegionFiles regions;
    private final boolean redacted;

    RegionReplies(RegionFiles regions, boolean redacted) {
        this.regions = regions;
        this.redacted = redacted;
    }

    /**
     * Returns the response, or {@code null} if the region list does not determine it.
     *
     * @param streamed whether the caller parses the body as it arrives. The regions of a store are
     *     then in key order, and no list of unlimited length has a count
     */
    Reply reply(Query query, boolean streamed) {
        String route = query.route();
        if (TOP_LISTS.containsKey(route)) {
            return counted(largest(TOP_LISTS.get(route), limit(query)));
        }
        String last = query.lastSegment();
        Reply reply =
                switch (route) {
                    case "regions" -> list(regions.all(), streamed);
                    case "regions/key" -> scan(query);
                    case "regions/check/hist-size" -> histogram("approximate_size", query, 1);
                    case "regions/check/hist-keys" ->
                            histogram("approximate_keys", query, KEYS_BOUND_MIN);
                    default -> null;
                };
        return switch (route.substring(0, route.length() - last.length())) {
            case "region/id/" -> one(byId(last), last);
            case "region/key/" -> one(byKey(checked(Query.hex(last))), Query.hex(last));
            case "regions/sibling/" -> siblings(last);
            case "regions/store/" -> ofStore(last, query.first("type"), streamed);
            default -> reply;
        };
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
        String start = "{\"id\":" + id + ",";
        return first(regions.from("", region -> region.startsWith(start)));
    }

    private String byKey(String key) {
        String region = first(regions.from(key, any -> true));
        return region != null && startKey(region).compareToIgnoreCase(key) <= 0 ? region : null;
    }

    private static String startKey(String region) {
        return RegionFiles.key(region, "start_key");
    }

    private static String endKey(String region) {
        return RegionFiles.key(region, "end_key");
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
        throw new CtlException(
                ExitCode.FAILED,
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
        return counted(Stream.of(previous, next).map(r -> r == null ? NO_REGION : r).toList());
    }

    /** Lists the regions that a store leads first, and those in which it is a learner last. */
    private Reply ofStore(String store, String type, boolean streamed) {
        String onStore = "\"store_id\":" + store;
        Predicate<String> any = r -> r.contains(onStore + "}") || r.contains(onStore + ",");
        Predicate<String> leads = any.and(r -> peerOn(r, "leader", store) != null);
        Predicate<String> learns =
                any.and(r -> r.contains("\"is_learner\""))
                        .and(r ->
                                Boolean.TRUE.equals(
                                        Json.field(peerOn(r, "peers", store), "is_learner")));
        List<Predicate<String>> parts =
                switch (type) {
                    case "", "all" ->
                            streamed
                                    ? List.of(any)
                                    : List.of(leads, any.and(leads.or(learns).negate()), learns);
                    case "leader" -> List.of(leads);
                    case "learner" -> List.of(learns);
                    case "pending" ->
                            List.of(any.and(r -> peerOn(r, "pending_peers", store) != null));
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

    /** Returns the peer on a store from a field that holds one peer or a list, or null. */
    private static Object peerOn(String region, String field, String store) {
        int at = region.indexOf("\"" + field + "\":");
        int start = at + field.length() + 3;
        if (at < 0 || region.startsWith("null", start)) {
            return null;
        }
        int end = region.indexOf(region.startsWith("[", start) ? ']' : '}', start);
        Object value = Json.parse(region.substring(start, Math.max(start, end + 1)));
        for (Object peer : value instanceof List<?> list ? list : List.of(value)) {
            if (Json.text(peer, "store_id").equals(store)) {
                return peer;
            }
        }
        return null;
    }

    private List<String> largest(String field, int limit) {
        record Ranked(long value, long id, String region) {}
        Comparator<Ranked> rising =
                Comparator.comparing(Ranked::value, Long::compareUnsigned)
                        .thenComparing(Ranked::id, (a, b) -> Long.compareUnsigned(b, a));
        PriorityQueue<Ranked> best = new PriorityQueue<>(rising);
        for (String region : regions.all()) {
            best.add(
                    new Ranked(
                            RegionFiles.number(region, field),
                            RegionFiles.number(region, "id"),
                            region));
            if (best.size() > limit) {
                best.remove();
            }
        }
        return best.stream().sorted(rising.reversed()).map(Ranked::region).toList();
    }

    private Reply histogram(String field, Query query, long boundMin) {
        long bound = Math.max(boundMin, query.number("bound", boundMin));
        Map<Long, Long> counts = new TreeMap<>();
        for (String region : regions.all()) {
            counts.merge(RegionFiles.number(region, field) / bound, 1L, Long::sum);
        }
        List<Object> columns = new ArrayList<>();
        counts.forEach((index, count) -> {
            Map<String, Long> column = new LinkedHashMap<>();
            column.put("start", index * bound);
            column.put("end", (index + 1) * bound - 1);
            column.put("count", count);
            columns.add(column);
        });
        return Reply.json(columns);
    }

    private static Stream<String> stream(Iterable<String> regions) {
        return StreamSupport.stream(regions.spliterator(), false);
    }

    private static Reply list(Iterable<String> found, boolean streamed) {
        return streamed ? lazy("{", found.iterator()) : counted(found);
    }

    /** Reads the regions twice, because PD writes the count first. */
    private static Reply counted(Iterable<String> found) {
        return lazy("{\"count\":" + stream(found).count() + ",", found.iterator());
    }

    private static Reply lazy(String head, Iterator<String> found) {
        return new Reply(200, new SequenceInputStream(new Chunks(head + "\"regions\":[", found)));
    }

    /** The parts of a region list, each built when it is read. */
    private static final class Chunks implements Enumeration<InputStream> {
        private final Iterator<String> regions;
        private final StringBuilder text;
        private String separator = "";
        private boolean ended;

        Chunks(String head, Iterator<String> regions) {
            this.text = new StringBuilder(head);
            this.regions = regions;
        }

        @Override
        public boolean hasMoreElements() {
            return !ended;
        }

        @Override
        public InputStream nextElement() {
            while (text.length() < CHUNK_CHARS && regions.hasNext()) {
                text.append(separator).append(regions.next());
                separator = ",";
            }
            ended = !regions.hasNext();
            byte[] chunk =
                    text.append(ended ? "]}" : "").toString().getBytes(StandardCharsets.UTF_8);
            text.setLength(0);
            return new ByteArrayInputStream(chunk);
        }
    }
}
