package org.pdtoolkit.ctl.command.live;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.ctl.cli.RegionText;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.tidb.TableNames;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;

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
                    .thenComparing(row -> row.region().startKey());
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

    /** A region in the list. */
    record Row(String id, long sizeMib, long writtenBytes, long readBytes, Region region) {
        static Row of(Region region) {
            RegionFlow flow = region.flow();
            return new Row(
                    Long.toUnsignedString(region.id()),
                    flow.sizeMib(),
                    flow.writtenBytes(),
                    flow.readBytes(),
                    region);
        }

        String start(TableNames names) {
            return RegionText.start(region.span(), names);
        }

        String end(TableNames names) {
            return RegionText.end(region.span(), names);
        }

        /** Returns the role of the store's peer. PD knows no leader before the first heartbeat. */
        String role(String store) {
            Peer peer = region.peerOn(Long.parseUnsignedLong(store));
            if (peer != null && peer.isLearner()) {
                return "learner";
            }
            if (region.leader() == null) {
                return "unknown";
            }
            return Long.toUnsignedString(region.leader().storeId()).equals(store)
                    ? "leader"
                    : "follower";
        }

        boolean matches(TopFilter filter, String store, TableNames names) {
            return filter.isEmpty()
                    || filter.matches(
                            id,
                            String.join(
                                    " ",
                                    role(store),
                                    start(TableNames.NONE),
                                    end(TableNames.NONE),
                                    names.tableOf(region.startKey()),
                                    RegionText.peers(region)));
        }
    }

    static TopRegions read(
            PdClient client, String store, Order order, TopFilter filter, TableNames names) {
        Comparator<Row> comparator = order.comparator();
        PriorityQueue<Row> first = new PriorityQueue<>(comparator.reversed());
        long[] counts = new long[2];
        client.read(
                "get the regions of store " + store,
                RegionApi.OF_STORE.at(store),
                body -> {
                    // The client starts again on another member if a response breaks off.
                    first.clear();
                    Arrays.fill(counts, 0);
                    RegionScan.parse(
                            body,
                            (region, count) -> {
                                counts[0]++;
                                Row row = Row.of(region);
                                if (row.matches(filter, store, names)) {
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
