package org.pdtoolkit.ctl.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;

/** Reads regions from PD's JSON as the scheduler's {@link Region}s, in bounded memory. */
public final class RegionScan {
    /** The largest page that PD returns. */
    private static final int PAGE_REGIONS = 10_240;

    private static final JsonFactory JSON = new JsonFactory();
    private static final PeerRole[] ROLES = PeerRole.values();

    private RegionScan() {}

    /**
     * Passes all regions to {@code action} in key order. The scan is paged, because pd-server
     * builds each response in memory. Regions that merge between two pages overlap.
     */
    public static void all(PdClient client, Consumer<Region> action) {
        List<Region> page = new ArrayList<>();
        Bytes from = Bytes.EMPTY;
        do {
            String key = HexFormat.of().withPrefix("%").formatHex(from.toArray());
            client.read(
                    "get the regions",
                    "/pd/api/v1/regions/key?key=" + key + "&limit=" + PAGE_REGIONS,
                    body -> {
                        page.clear();
                        parse(body, (region, count) -> page.add(region));
                    });
            page.forEach(action);
            Bytes end = page.isEmpty() ? Bytes.EMPTY : page.get(page.size() - 1).endKey();
            from = end.compareTo(from) > 0 ? end : Bytes.EMPTY;
        } while (!from.isEmpty());
    }

    /**
     * Returns whether the PD leader has received a heartbeat of a scanned region. A region loaded
     * from disk has no leader, and one synced from the previous PD leader has no size.
     */
    public static boolean isReported(Region region) {
        return region.leader() != null && region.flow().sizeMib() > 0;
    }

    /**
     * Parses a region list.
     *
     * @param action takes each region and the number of regions that it represents, which is 1
     *     unless pd-node has grouped them by placement
     */
    static void parse(InputStream body, ObjLongConsumer<Region> action) throws IOException {
        try (JsonParser parser = JSON.createParser(body)) {
            while (parser.nextToken() != null) {
                if (parser.currentToken() == JsonToken.FIELD_NAME
                        && parser.currentName().equals("regions")
                        && parser.nextToken() == JsonToken.START_ARRAY) {
                    while (parser.nextToken() == JsonToken.START_OBJECT) {
                        region(parser, action);
                    }
                }
            }
        } catch (IllegalArgumentException e) {
            throw new CtlException(
                    ExitCode.FAILED, "invalid region in PD's response: " + e.getMessage(), "", e);
        }
    }

    private static void region(JsonParser parser, ObjLongConsumer<Region> action)
            throws IOException {
        long id = 0;
        long count = 1;
        long sizeMib = 0;
        Bytes start = Bytes.EMPTY;
        Bytes end = Bytes.EMPTY;
        Peer leader = null;
        List<Peer> peers = List.of();
        List<Peer> pending = List.of();
        List<Peer> down = List.of();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            if (parser.nextToken() == JsonToken.VALUE_NULL) {
                continue;
            }
            switch (name) {
                case "id" -> id = unsigned(parser);
                case "same_placement" -> count = unsigned(parser);
                case "approximate_size" -> sizeMib = parser.getValueAsLong();
                case "start_key" -> start = Bytes.wrap(HexFormat.of().parseHex(parser.getText()));
                case "end_key" -> end = Bytes.wrap(HexFormat.of().parseHex(parser.getText()));
                case "leader" -> leader = peer(parser);
                case "peers" -> peers = peers(parser);
                case "pending_peers" -> pending = peers(parser);
                case "down_peers" -> down = peers(parser);
                default -> parser.skipChildren();
            }
        }
        Region.Builder region = Region.builder(id).span(new KeySpan(start, end)).peers(peers);
        region.leader(leader == null || leader.storeId() == 0 ? null : leader);
        pending.forEach(region::pending);
        down.forEach(peer -> region.down(peer, 0));
        action.accept(region.flow(RegionFlow.ofSize(sizeMib, 0)).build(), count);
    }

    private static List<Peer> peers(JsonParser parser) throws IOException {
        List<Peer> peers = new ArrayList<>(3);
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            peers.add(peer(parser));
        }
        return peers;
    }

    /** Parses a peer, or the peer inside an element of {@code down_peers}. */
    private static Peer peer(JsonParser parser) throws IOException {
        long id = 0;
        long store = 0;
        long role = 0;
        boolean learner = false;
        boolean witness = false;
        Peer inner = null;
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            if (parser.nextToken() == JsonToken.VALUE_NULL) {
                continue;
            }
            switch (name) {
                case "id" -> id = unsigned(parser);
                case "store_id" -> store = unsigned(parser);
                case "role" -> role = unsigned(parser);
                case "is_learner" -> learner = parser.getValueAsBoolean();
                case "is_witness" -> witness = parser.getValueAsBoolean();
                case "peer" -> inner = peer(parser);
                default -> parser.skipChildren();
            }
        }
        return inner != null ? inner : new Peer(id, store, role(role, learner), witness);
    }

    /** Converts a value of metapb.PeerRole and the older flag {@code is_learner}. */
    private static PeerRole role(long number, boolean learner) {
        if (number < 0 || number >= ROLES.length) {
            throw new IllegalArgumentException("unknown peer role " + number);
        }
        return learner ? PeerRole.LEARNER : ROLES[(int) number];
    }

    private static long unsigned(JsonParser parser) throws IOException {
        return parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                ? parser.getBigIntegerValue().longValue()
                : parser.getLongValue();
    }
}
