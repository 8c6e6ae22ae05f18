package org.pdtoolkit.cluster.keyspace;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.wire.JsonTree;

/**
 * Computes the key range of a keyspace. A key starts with a mode byte and the three-byte keyspace
 * id, in memcomparable encoding: eight bytes followed by a padding marker.
 *
 * <p>Source: {@code MakeRegionBound} in PD's {@code pkg/keyspace/util.go}.
 */
final class KeyspaceBounds {
    /** The key mode: transactional or raw. */
    enum Kind {
        TXN('x'),
        RAW('r');

        private final char prefix;

        Kind(char prefix) {
            this.prefix = prefix;
        }

        /**
         * Parses the mode as written in the configuration. Anything but "raw" means {@link #TXN}.
         */
        static Kind named(String name) {
            return "raw".equals(name) ? RAW : TXN;
        }

        String text() {
            return this == RAW ? "raw" : "txn";
        }
    }

    /** The memcomparable padding marker for an eight-byte group that holds four data bytes. */
    private static final byte FOUR_OF_EIGHT = (byte) 0xfb;

    /** Prefix of the ids of the keyspaces' region label rules. */
    private static final String RULE = "keyspaces/";

    private KeyspaceBounds() {}

    static KeySpan of(long id, Kind kind) {
        return new KeySpan(bound(id, kind), bound(id + 1, kind));
    }

    private static Bytes bound(long id, Kind kind) {
        boolean beyond = id > KeyspaceDirectory.ID_MAX;
        long shown = beyond ? 0 : id;
        int prefix = beyond ? kind.prefix + 1 : kind.prefix;
        return Bytes.wrap(
                new byte[] {
                    (byte) prefix,
                    (byte) (shown >> 16),
                    (byte) (shown >> 8),
                    (byte) shown,
                    0,
                    0,
                    0,
                    0,
                    FOUR_OF_EIGHT
                });
    }

    /** Returns whether both ends of both key ranges are region boundaries. */
    static boolean isSplit(RegionReader regions, long id) {
        return Stream.of(Kind.values())
                .map(kind -> of(id, kind))
                .allMatch(span -> beginsAt(regions, span.start()) && beginsAt(regions, span.end()));
    }

    /**
     * Returns whether a known region ends within the id's key range or at its end, in either mode.
     * The start does not count, because it is also the end of the previous id's range.
     */
    static boolean showsUse(RegionReader regions, long id) {
        for (Kind kind : Kind.values()) {
            KeySpan span = of(id, kind);
            Region first = regions.at(span.start());
            if (first != null
                    && !first.endKey().isEmpty()
                    && first.endKey().compareTo(span.end()) <= 0) {
                return true;
            }
        }
        return false;
    }

    private static boolean beginsAt(RegionReader regions, Bytes key) {
        Region region = regions.at(key);
        return region != null && region.startKey().equals(key);
    }

    /** Returns the path of the region label rule that causes splits at the keyspace boundaries. */
    static String rulePath(long id) {
        return KeyPath.REGION_LABELS + RULE + id;
    }

    static Bytes rule(long id, List<Kind> kinds) {
        List<Map<String, Object>> ranges = new ArrayList<>();
        for (Kind kind : kinds) {
            KeySpan span = of(id, kind);
            Map<String, Object> range = new LinkedHashMap<>();
            range.put("start_key", span.start().toHex());
            range.put("end_key", span.end().toHex());
            ranges.add(range);
        }
        Map<String, Object> label = new LinkedHashMap<>();
        label.put("key", "id");
        label.put("value", Long.toString(id));
        Map<String, Object> rule = new LinkedHashMap<>();
        rule.put("id", RULE + id);
        rule.put("index", 0);
        rule.put("labels", List.of(label));
        rule.put("rule_type", "key-range");
        rule.put("data", ranges);
        return JsonTree.encode(rule);
    }
}
