package org.pdtoolkit.ctl.model;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;

/** Reads regions from PD's JSON as the scheduler's {@link Region}s, in bounded memory. */
public final class RegionScan {
    /** The largest page that PD returns. */
    public static final int PAGE_REGIONS = 10_240;

    private static final JsonFactory JSON = new JsonFactory();
    private static final PeerRole[] ROLES = PeerRole.values();

    private RegionScan() {}

    /**
     * Passes all regions to {@code action} in key order. The scan is paged, because pd-server
     * builds each response in memory. Regions that merge between two pages overlap.
     */
    public static void all(PdClient client, Consumer<Region> action) {
        in(client, KeySpan.ALL, action);
    }

    /** Like {@link #all}, for the regions that overlap a span. */
    public static void in(PdClient client, KeySpan span, Consumer<Region> action) {
        List<Region> page = new ArrayList<>();
        Bytes from = span.start();
        do {
            client.read(
                    "get the regions",
                    pagePath(new KeySpan(from, span.end())),
                    body -> {
                        page.clear();
                        parse(body, (region, count) -> page.add(region));
                    });
            page.forEach(action);
            Bytes end = page.isEmpty() ? Bytes.EMPTY : page.getLast().endKey();
            from = end.compareTo(from) > 0 && span.contains(end) ? end : Bytes.EMPTY;
        } while (!from.isEmpty());
    }

    /** Returns the path for the first page of the regions that overlap a span. */
    public static String pagePath(KeySpan span) {
        return "/pd/api/v1/regions/key?key="
                + escaped(span.start())
                + (span.end().isEmpty() ? "" : "&end_key=" + escaped(span.end()))
                + "&limit="
                + PAGE_REGIONS;
    }

    static String escaped(Bytes key) {
        return HexFormat.of().withPrefix("%").formatHex(key.toArray());
    }

    /** Passes each region with a peer on any of the stores to {@code action}, once. */
    public static void onStores(PdClient client, Collection<Long> stores, Consumer<Region> action) {
        Set<Long> seen = new HashSet<>();
        for (long store : stores) {
            String id = Long.toUnsignedString(store);
            client.read(
                    "get the regions of store " + id,
                    "/pd/api/v1/regions/store/" + id,
                    body ->
                            parse(
                                    body,
                                    (region, count) -> {
                                        if (seen.add(region.id())) {
                                            action.accept(region);
                                        }
                                    }));
        }
    }

    /** Reads one region, or returns {@code null} if PD does not know it. */
    public static Region byId(PdClient client, String id) {
        List<Region> found =
                list(client.get("get the region", "/pd/api/v1/region/id/" + id).body());
        return found.isEmpty() || found.get(0).id() == 0 ? null : found.get(0);
    }

    /**
     * Returns whether a scanned region has a leader and a size, which only a heartbeat gives it.
     */
    public static boolean isReported(Region region) {
        return region.hasLeader() && region.sizeMib() > 0;
    }

    /** Parses a response that is a region list or a single region. */
    public static List<Region> list(String body) {
        List<Region> regions = new ArrayList<>();
        // Wrap a single region, so that one parser serves both forms.
        String list = body.contains("\"regions\"") ? body : "{\"regions\":[" + body + "]}";
        try {
            parse(
                    new ByteArrayInputStream(list.getBytes(StandardCharsets.UTF_8)),
                    (region, count) -> regions.add(region));
        } catch (IOException e) {
            throw invalid(e);
        }
        return regions;
    }

    /** Returns a key as PD's JSON has it, in upper-case hex. */
    public static String hex(Bytes key) {
        return HexFormat.of().withUpperCase().formatHex(key.toArray());
    }

    /**
     * Parses a region list.
     *
     * @param action takes each region and the number of regions that it represents, which is 1
     *     unless pd-node has grouped them by placement
     * @return the numbers beside the list, such as {@code count}, by name
     */
    public static Map<String, Long> parse(InputStream body, ObjLongConsumer<Region> action)
            throws IOException {
        return walk(body, parser -> region(parser, action));
    }

    /** Reads one element of a region list, at whose opening brace the parser stands. */
    interface ElementReader {
        void read(JsonParser parser) throws IOException;
    }

    static Map<String, Long> walk(InputStream body, ElementReader elements) throws IOException {
        Map<String, Long> numbers = new HashMap<>();
        boolean listed = false;
        try (JsonParser parser = JSON.createParser(body)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                JsonToken value = parser.nextToken();
                if (name.equals("regions")) {
                    listed = true;
                    eachObject(parser, elements);
                } else if (value == JsonToken.VALUE_NUMBER_INT) {
                    numbers.put(name, unsigned(parser));
                } else {
                    parser.skipChildren();
                }
            }
            // Reads the end of the body, so that a truncated response fails.
            parser.nextToken();
        } catch (IllegalArgumentException e) {
            throw invalid(e);
        }
        if (!listed) {
            throw Fields.missing("regions");
        }
        return numbers;
    }

    /** Reads a list of objects. PD writes null for an empty list, and for a missing region. */
    private static void eachObject(JsonParser parser, ElementReader elements) throws IOException {
        if (parser.currentToken() == JsonToken.VALUE_NULL) {
            return;
        }
        expect(parser, JsonToken.START_ARRAY, "a list");
        String name = parser.currentName();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            if (parser.currentToken() == JsonToken.START_OBJECT) {
                elements.read(parser);
            } else if (parser.currentToken() != JsonToken.VALUE_NULL) {
                throw Fields.mistyped(name, List.of(Json.value(parser)), "a list of objects");
            }
        }
    }

    private static void expect(JsonParser parser, JsonToken token, String expected)
            throws IOException {
        if (parser.currentToken() != token) {
            throw Fields.mistyped(parser.currentName(), Json.value(parser), expected);
        }
    }

    private static Bytes key(JsonParser parser) throws IOException {
        expect(parser, JsonToken.VALUE_STRING, "a key in hex");
        return Bytes.wrap(HexFormat.of().parseHex(parser.getText()));
    }

    private static boolean flag(JsonParser parser) throws IOException {
        if (parser.currentToken() != JsonToken.VALUE_TRUE) {
            expect(parser, JsonToken.VALUE_FALSE, "true or false");
        }
        return parser.getBooleanValue();
    }

    static CtlException invalid(Exception cause) {
        return new CtlException(
                        ExitCode.FAILED,
                        "invalid region in PD's response: " + cause.getMessage(),
                        "",
                        cause)
                .because(Reason.INVALID_RESPONSE);
    }

    static void region(JsonParser parser, ObjLongConsumer<Region> action) throws IOException {
        long id = 0;
        long count = 1;
        long sizeMib = 0;
        long keys = 0;
        long written = 0;
        long read = 0;
        long cpu = 0;
        Epoch epoch = new Epoch(0, 0);
        Bytes start = null;
        Bytes end = null;
        Peer leader = null;
        List<Peer> peers = List.of();
        List<Peer> pending = List.of();
        List<Region.DownPeer> down = new ArrayList<>(0);
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            if (parser.nextToken() == JsonToken.VALUE_NULL) {
                continue;
            }
            switch (name) {
                case "id" -> id = unsigned(parser);
                case "same_placement" -> count = unsigned(parser);
                case "approximate_size" -> sizeMib = unsigned(parser);
                case "approximate_keys" -> keys = unsigned(parser);
                case "written_bytes" -> written = unsigned(parser);
                case "read_bytes" -> read = unsigned(parser);
                case "cpu_usage" -> cpu = unsigned(parser);
                case "epoch" -> epoch = epoch(parser);
                case "start_key" -> start = key(parser);
                case "end_key" -> end = key(parser);
                case "leader" -> leader = peer(parser);
                case "peers" -> peers = peers(parser);
                case "pending_peers" -> pending = peers(parser);
                case "down_peers" -> eachObject(parser, one -> down.add(downPeer(one)));
                default -> parser.skipChildren();
            }
        }
        // A region that stands for all with its placement has neither key.
        if ((start == null) != (end == null)) {
            throw Fields.missing(start == null ? "start_key" : "end_key");
        }
        KeySpan span = start == null ? KeySpan.ALL : new KeySpan(start, end);
        Region.Builder region = Region.builder(id).span(span).peers(peers);
        region.leader(leader == null || leader.id() == 0 && leader.storeId() == 0 ? null : leader);
        pending.forEach(region::pending);
        down.forEach(one -> region.down(one.peer(), one.seconds()));
        region.epoch(epoch).flow(new RegionFlow(sizeMib, keys, written, 0, read, 0, 0, cpu, 0));
        action.accept(region.build(), count);
    }

    private static Epoch epoch(JsonParser parser) throws IOException {
        expect(parser, JsonToken.START_OBJECT, "an object");
        long version = 0;
        long confVer = 0;
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            if (parser.nextToken() != JsonToken.VALUE_NUMBER_INT) {
                parser.skipChildren();
            } else if (name.equals("version")) {
                version = unsigned(parser);
            } else if (name.equals("conf_ver")) {
                confVer = unsigned(parser);
            }
        }
        return new Epoch(version, confVer);
    }

    private static Region.DownPeer downPeer(JsonParser parser) throws IOException {
        Peer peer = null;
        long seconds = 0;
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            if (parser.nextToken() == JsonToken.START_OBJECT && name.equals("peer")) {
                peer = peer(parser);
            } else if (name.equals("down_seconds")) {
                seconds = unsigned(parser);
            } else {
                parser.skipChildren();
            }
        }
        if (peer == null) {
            throw Fields.missing("peer");
        }
        return new Region.DownPeer(peer, seconds);
    }

    private static List<Peer> peers(JsonParser parser) throws IOException {
        List<Peer> peers = new ArrayList<>(3);
        eachObject(parser, one -> peers.add(peer(one)));
        return peers;
    }

    private static Peer peer(JsonParser parser) throws IOException {
        expect(parser, JsonToken.START_OBJECT, "an object");
        long id = 0;
        long store = 0;
        long role = 0;
        boolean learner = false;
        boolean witness = false;

        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            if (parser.nextToken() == JsonToken.VALUE_NULL) {
                continue;
            }
            switch (name) {
                case "id" -> id = unsigned(parser);
                case "store_id" -> store = unsigned(parser);
                case "role" -> role = unsigned(parser);
                case "is_learner" -> learner = flag(parser);
                case "is_witness" -> witness = flag(parser);

                default -> parser.skipChildren();
            }
        }
        return new Peer(id, store, role(role, learner), witness);
    }

    /** Converts a value of metapb.PeerRole and the older flag {@code is_learner}. */
    private static PeerRole role(long number, boolean learner) {
        if (number < 0 || number >= ROLES.length) {
            throw new IllegalArgumentException("unknown peer role " + number);
        }
        return learner ? PeerRole.LEARNER : ROLES[(int) number];
    }

    private static long unsigned(JsonParser parser) throws IOException {
        expect(parser, JsonToken.VALUE_NUMBER_INT, "an integer");
        return parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                ? parser.getBigIntegerValue().longValue()
                : parser.getLongValue();
    }
}
