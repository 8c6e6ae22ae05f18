package org.pdtoolkit.cluster.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigTable.Row;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.units.GoDuration;

class ConfigDocumentTest {
    private static ConfigDocument document(String json) {
        return ConfigDocument.of(Records.of(Map.of(KeyPath.CONFIG, Bytes.utf8(json))));
    }

    @ParameterizedTest
    @EnumSource
    void everySettingComesBackAsItWasWritten(Setting setting) {
        Row<?> row = ConfigTable.row(setting.path());
        ConfigDocument written = withDefault(row);
        Settings read = document(written.encode().toUtf8()).settings();
        assertEquals(setting.defaultValue(), read.get(setting));
    }

    private static <T> ConfigDocument withDefault(Row<T> row) {
        return ConfigDocument.EMPTY.with(row, ConfigDocument.EMPTY.get(row));
    }

    @Test
    void everyRowHasHelpAndATypeThatRoundTrips() {
        for (Row<?> row : ConfigTable.rows()) {
            ConfigDocument read = ConfigDocument.of(withDefault(row).encode());
            assertEquals(ConfigDocument.EMPTY.get(row), read.get(row), row.path());
            assertEquals(List.of(), read.problems(), row.path());
            assertTrue(row.help().endsWith("."), row.path());
        }
    }

    @Test
    void settingsAreStoredInPdsFormat() {
        ConfigDocument document =
                document("{\"later\":[1.5,null],\"schedule\":{\"x\":18446744073709551615}}")
                        .with(ScheduleRows.SPLIT_MERGE_INTERVAL, 3_600_000L)
                        .with(ScheduleRows.HALT_SCHEDULING, true)
                        .with(ReplicationRows.LOCATION_LABELS, List.of("zone", "host"))
                        .withStoreLimit(1, new ConfigDocument.StoreLimit(15, 7.5));
        assertEquals(
                "{\"later\":[1.5,null],\"schedule\":{\"x\":18446744073709551615,"
                        + "\"split-merge-interval\":\"1h0m0s\",\"halt-scheduling\":\"true\","
                        + "\"store-limit\":{\"1\":{\"add-peer\":15,\"remove-peer\":7.5}}},"
                        + "\"replication\":{\"location-labels\":\"zone,host\"}}",
                document.encode().toUtf8());
    }

    @ParameterizedTest
    @CsvSource({
        "0,0s",
        "10,10ms",
        "1500,1.5s",
        "60000,1m0s",
        "600000,10m0s",
        "90061001,25h1m1.001s"
    })
    void durationsReadAsInGo(long millis, String text) {
        assertEquals(text, GoDuration.formatMillis(millis));
    }
}
