package org.pdtoolkit.schedule.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

class MergeEligibilityTest {
    private static final String TABLE_100 = "7480000000000000ff6400000000000000f8";
    private static final String ROWS_OF_100 = "7480000000000000ff645f720000000000fa";
    private static final String TABLE_101 = "7480000000000000ff6500000000000000f8";

    private final Cluster cluster = Fixture.cluster();

    private static Region region(long id, String start, String end) {
        return Fixture.region(id, "1*").toBuilder().span(new KeySpan(key(start), key(end))).build();
    }

    private static Bytes key(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    /**
     * Regions of different tables are not merged if cross-table merge is off (scheduling rule M12).
     */
    @ParameterizedTest
    @CsvSource({
        TABLE_100 + ", " + TABLE_101 + ", table, false",
        TABLE_100 + ", " + ROWS_OF_100 + ", table, true",
        TABLE_100 + ", " + TABLE_101 + ", raw, true"
    })
    void tablesAreNotMergedWithoutCrossTableMerge(
            String start, String border, String keys, boolean may) {
        Region one = region(1, start, border);
        Region other = region(2, border, "");
        assertEquals(true, MergeEligibility.mayMerge(cluster, one, other));
        cluster.settings(
                cluster.settings()
                        .with(Setting.ENABLE_CROSS_TABLE_MERGE, false)
                        .with(Setting.KEY_TYPE, keys));
        assertEquals(may, MergeEligibility.mayMerge(cluster, one, other));
        assertEquals(may, MergeEligibility.mayMerge(cluster, other, one));
        assertFalse(MergeEligibility.mayMerge(cluster, one, one));
    }
}
