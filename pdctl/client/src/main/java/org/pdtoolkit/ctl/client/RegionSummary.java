package org.pdtoolkit.ctl.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The fields of a region that {@code region map} needs. The region list of a large cluster is
 * hundreds of megabytes, so it is streamed and other fields are dropped.
 *
 * @param startKey upper-case hex; empty for the first region
 * @param sizeMib the approximate size reported by the leader
 * @param flowBytes bytes written and read in the last heartbeat interval
 * @param leaderStore the leader's store id; 0 if the region has no leader
 * @param stores the store ids of all peers, including the leader
 */
public record RegionSummary(
        String startKey, long sizeMib, long flowBytes, long leaderStore, List<Long> stores) {

    /** Reads all regions, sorted by start key. */
    public static List<RegionSummary> readAll(PdClient client) {
        List<RegionSummary> regions = new ArrayList<>();
        // Let regions on the same stores share one list of store ids, to save memory. Even a
        // million regions use only a few store combinations.
        Map<List<Long>, List<Long>> combinations = new HashMap<>();
        client.read(
                "get the regions",
                "/pd/api/v1/regions",
                body -> {
                    regions.clear();
                    try (JsonParser parser = new JsonFactory().createParser(body)) {
                        readList(parser, regions, combinations);
                    }
                });
        regions.sort(Comparator.comparing(RegionSummary::startKey));
        return regions;
    }

    private static void readList(
            JsonParser parser,
            List<RegionSummary> regions,
            Map<List<Long>, List<Long>> combinations)
            throws IOException {
        while (parser.nextToken() != null) {
            if (parser.currentToken() == JsonToken.FIELD_NAME
                    && parser.currentName().equals("regions")) {
                parser.nextToken();
                while (parser.nextToken() == JsonToken.START_OBJECT) {
                    regions.add(read(parser, combinations));
                }
            }
        }
    }

    private static RegionSummary read(JsonParser parser, Map<List<Long>, List<Long>> combinations)
            throws IOException {
        String startKey = "";
        long sizeMib = 0;
        long flowBytes = 0;
        long leaderStore = 0;
        List<Long> stores = new ArrayList<>(3);
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            parser.nextToken();
            switch (name) {
                case "start_key" -> startKey = parser.getText();
                case "approximate_size" -> sizeMib = parser.getValueAsLong();
                case "written_bytes", "read_bytes" -> flowBytes += parser.getValueAsLong();
                case "leader" -> leaderStore = store(parser);
                case "peers" -> {
                    while (parser.nextToken() == JsonToken.START_OBJECT) {
                        stores.add(store(parser));
                    }
                }
                default -> parser.skipChildren();
            }
        }
        List<Long> shared = combinations.computeIfAbsent(List.copyOf(stores), list -> list);
        return new RegionSummary(startKey, sizeMib, flowBytes, leaderStore, shared);
    }

    private static long store(JsonParser parser) throws IOException {
        long store = 0;
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            boolean wanted = parser.currentName().equals("store_id");
            parser.nextToken();
            if (wanted) {
                store = parser.getValueAsLong();
            } else {
                parser.skipChildren();
            }
        }
        return store;
    }
}
