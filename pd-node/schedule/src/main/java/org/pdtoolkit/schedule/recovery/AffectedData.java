package org.pdtoolkit.schedule.recovery;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.EncodedKey;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.TableKey;

/**
 * Collects the tables and TiDB meta regions that may have lost data, and the newly created empty
 * regions.
 */
final class AffectedData {
    private final TreeSet<Long> metaRegions = new TreeSet<>(Long::compareUnsigned);
    private final TreeSet<Long> tables = new TreeSet<>();
    private final TreeSet<Long> created = new TreeSet<>(Long::compareUnsigned);

    void add(Region region) {
        TableKey table = TableKey.of(region.startKey());
        if (table != null && table.table() != 0) {
            tables.add(table.table());
        } else if (table == null && isMeta(region.startKey())) {
            metaRegions.add(region.id());
        }
    }

    private static boolean isMeta(Bytes key) {
        try {
            Bytes plain = EncodedKey.decode(key);
            return !plain.isEmpty() && plain.at(0) == 'm';
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    void created(Region region) {
        add(region);
        created.add(region.id());
    }

    List<String> texts() {
        List<String> texts = new ArrayList<>();
        if (!metaRegions.isEmpty()) {
            texts.add("affected meta regions: " + PlanFormatter.ids(metaRegions));
        }
        if (!tables.isEmpty()) {
            texts.add("affected table ids: " + PlanFormatter.ids(tables));
        }
        texts.add(
                created.isEmpty()
                        ? "no newly created empty regions"
                        : "newly created empty regions: " + PlanFormatter.ids(created));
        return texts;
    }
}
