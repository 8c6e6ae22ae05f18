package org.pdtoolkit.ctl.command.live;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import org.pdtoolkit.ctl.cli.RegionText;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.keys.KeyLabel;

/**
 * The first regions of a store in some order. The response is streamed, so that the order and the
 * filter apply to all regions while only {@link #ROWS_MAX} are in memory.
 *
 * @param total the number of regions on the store
 * @param matching the number of those that match the filter
 */
record TopRegions(List<Row> rows, long total, long matching) {
    static final int ROWS_MAX = 1_000;

    /** The sort orders. All but the first put the largest value on top. */
    enum Order {
        KEY,
        SIZE,
        WRITE,
        READ;

        Comparator<Row> comparator() {
            return Comparator.comparingLong((Row row) -> -value(row))
                    .thenComparing(row -> Json.text(row.region(), "start_key"));
        }

        private long value(Row row) {
            return switch (this) {
                case KEY -> 0;
                case SIZE -> row.sizeMib();
                case WRITE -> row.writtenBytes();
                case READ -> row.readBytes();
            };
        }
    }

    /** A region, with its JSON. */
    record Row(String id, long sizeMib, long writtenBytes, long readBytes, Object region) {
        static Row of(Object region) {
            return new Row(
                    Json.text(region, "id"),
                    JsonNumbers.unsigned(region, "approximate_size"),
                    JsonNumbers.unsigned(region, "written_bytes"),
                    JsonNumbers.unsigned(region, "read_bytes"),
                    region);
        }

        String start() {
            String key = Json.text(region, "start_key");
            return key.isEmpty() ? "(start)" : KeyLabel.of(key);
        }

        String end() {
            String key = Json.text(region, "end_key");
            return key.isEmpty() ? "(end)" : KeyLabel.of(key);
        }

        /** Returns the role of the store's peer. PD knows no leader before the first heartbeat. */
        String role(String store) {
            String leader = Json.text(Json.field(region, "leader"), "store_id");
            for (Object peer : Json.list(region, "peers")) {
                String role = Json.text(peer, "role_name").toLowerCase(Locale.ROOT);
                if (Json.text(peer, "store_id").equals(store) && role.equals("learner")) {
                    return role;
                }
            }
            if (leader.isEmpty() || leader.equals("0")) {
                return "unknown";
            }
            return leader.equals(store) ? "leader" : "follower";
        }

        boolean matches(TopFilter filter, String store) {
            return filter.isEmpty()
                    || filter.matches(
                            id,
                            String.join(
                                    " ", role(store), start(), end(), RegionText.peers(region)));
        }
    }

    static TopRegions read(PdClient client, String store, Order order, TopFilter filter) {
        Comparator<Row> comparator = order.comparator();
        PriorityQueue<Row> first = new PriorityQueue<>(comparator.reversed());
        long[] counts = new long[2];
        client.read(
                "get the regions of store " + store,
                "/pd/api/v1/regions/store/" + store,
                body -> {
                    // The client starts again on another member if a response breaks off.
                    first.clear();
                    counts[1] = 0;
                    counts[0] =
                            Json.forEachItem(
                                    body,
                                    "regions",
                                    region -> {
                                        Row row = Row.of(region);
                                        if (row.matches(filter, store)) {
                                            counts[1]++;
                                            keep(first, row);
                                        }
                                    });
                });
        return new TopRegions(first.stream().sorted(comparator).toList(), counts[0], counts[1]);
    }

    private static void keep(PriorityQueue<Row> first, Row row) {
        first.add(row);
        if (first.size() > ROWS_MAX) {
            first.remove();
        }
    }
}
