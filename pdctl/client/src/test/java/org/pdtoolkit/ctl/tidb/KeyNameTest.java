package org.pdtoolkit.ctl.tidb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.schedule.region.EncodedKey;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.RegionRun;

/** Checks that a printed name gives the same key again, or is refused. */
class KeyNameTest {
    /**
     * Columns and values: type, flags, length, scale, collation, SQL literal and TiDB's encoding.
     */
    private static final String VALUES =
            """
            8|0|20|0|binary|-7|037FFFFFFFFFFFFFF9
            8|32|20|0|binary|13835058055282163712|04C000000000000000
            13|32|4|0|binary|2026|0380000000000007EA
            4|0|12|0|binary|0.1|05BFB99999A0000000
            5|0|22|0|binary|-1.5|054007FFFFFFFFFFFF
            10|0|10|0|binary|'2026-06-01'|0419BA020000000000
            12|0|23|3|binary|'2026-06-01 01:00:02.500'|0419BA02100207A120
            7|0|19|0|binary|'2026-06-01 00:00:00+00:00'|0419BA020000000000
            11|0|10|0|binary|'-00:00:01'|077FFFFFFFC4653600
            246|0|14|4|binary|1234567890.1234|060E04810DFB38D204D2
            246|0|14|4|binary|-1234567890.1234|060E047EF204C72DFB2D
            247|0|1|0|utf8mb4_bin|'b'|040000000000000002
            248|0|3|0|utf8mb4_bin|'a,b'|040000000000000003
            15|0|9|0|utf8mb4_bin|'订单'|01E8AEA2E58D950000FD
            15|0|9|0|utf8mb4_bin|'\\',)\\\\'|01272C295C00000000FB
            15|0|9|0|utf8mb4_bin|0x1B5B324A|011B5B324A00000000FB
            254|0|2|0|binary|0xFF00|01FF00000000000000F9
            15|0|9|0|utf8mb4_general_ci|sortkey:'AB'|010041004200000000FB
            15|0|9|0|utf8mb4_unicode_ci|sortkey:0x0E33|010E33000000000000F9
            """;

    private static final List<String[]> SAMPLES =
            VALUES.lines().map(line -> line.split("\\|", -1)).toList();
    private static final List<String> NAMES =
            List.of(
                    "a", "订单", "a b", "a.b", "a(p1)", "`", "row", "rows", "index", "indexes",
                    "global", "7", "t45", "a row 7", "#00", "PRIMARY");

    private final Random random = new Random(1);

    private static KeyColumn column(String[] fields, int prefix) {
        return new KeyColumn(
                "c",
                Integer.parseInt(fields[0]),
                fields[1].equals("32"),
                Integer.parseInt(fields[2]),
                Integer.parseInt(fields[3]),
                fields[4],
                List.of("a", "b"),
                prefix);
    }

    private static Bytes hex(String digits) {
        return Bytes.wrap(HexFormat.of().parseHex(digits));
    }

    @Test
    void valuesReadAsInSql() {
        for (String[] sample : SAMPLES) {
            assertEquals(
                    sample[5], column(sample, 0).read(ByteBuffer.wrap(hex(sample[6]).toArray())));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '"',
            textBlock =
"""
7|0|19|0|binary;             0; '2026-06-01 07:00:00+08:00'; '2026-05-31 23:00:00+00:00'
7|0|19|0|binary;             0; '2026-06-01 07:00:00';
12|0|19|0|binary;            0; '2026-13-01';
246|0|5|2|binary;            0; 1.5;      1.50
246|0|5|2|binary;            0; 1.505;
246|0|5|2|binary;            0; 1000;
8|32|20|0|binary;            0; -1;
15|0|9|0|utf8mb4_bin;        3; '订单 ab'; '订单'
15|0|9|0|utf8mb4_bin;        0; 7;
254|0|2|0|binary;            0; 'a';      0x6100
15|0|9|0|utf8mb4_general_ci; 0; 'ab';
""")
    void aTypedValueIsStoredAsByTidbOrRefused(
            String type, int prefix, String typed, String stored) {
        KeyColumn column = column(type.split("\\|", -1), prefix);
        if (stored == null) {
            assertThrows(IllegalArgumentException.class, () -> column.encode(typed));
        } else {
            assertEquals(stored, column.read(ByteBuffer.wrap(column.encode(typed))));
        }
    }

    @Test
    void everyPrintedNameSelectsWhatItNames() {
        int refused = 0;
        for (int round = 0; round < 4_000; round++) {
            List<String[]> samples = List.of(any(SAMPLES), any(SAMPLES));
            TableInfo table = table(samples.stream().map(one -> column(one, 0)).toList());
            assertEquals(table, new SavedSchema(SavedSchema.json(List.of(table))).byId(table.id()));
            TableInfo.Index index = random.nextBoolean() ? null : table.indexes().get(0);
            long id = any(table.idsOf(index));
            KeySpan span = index == null ? TableKeys.rows(id) : TableKeys.index(id, index.id());
            assertEquals(span, KeyName.parse(KeyName.of(table, span.start())).ranges(table).hull());
            assertEquals(table.only(id), KeyName.parse(table.label(id)).ranges(table).table());

            Bytes values =
                    index == null && !table.layout().clustered()
                            ? Bytes.ofLong(random.nextLong())
                            : hex(samples.get(0)[6] + samples.get(1)[6]);
            Bytes raw = EncodedKey.decode(span.start()).concat(values);
            assertTypedBack(table, table, EncodedKey.encode(raw));
            Bytes split = damaged(raw.toArray());
            try {
                assertTypedBack(table, table, split);
            } catch (CtlException e) {
                refused++;
            }
            try {
                // The name was printed while TiDB could not read the definition.
                assertTypedBack(
                        table.partitions().isEmpty()
                                ? TableInfo.named(id, table.database(), table.name())
                                : table,
                        table,
                        EncodedKey.encode(raw));
            } catch (CtlException e) {
                assertFalse(e.hint().isEmpty());
            }
        }
        assertTrue(refused > 0 && refused < 600, refused + " were refused");
    }

    private static void assertTypedBack(TableInfo printing, TableInfo reading, Bytes key) {
        String printed = KeyName.of(printing, key);
        KeyName name = KeyName.parse(printed);
        assertEquals(new SqlName(reading.database(), reading.name()), name.table(), printed);
        assertEquals(key, name.key(reading), printed);
        assertTrue(printed.chars().noneMatch(Character::isISOControl), printed);
    }

    /** Returns an encoded key with a changed byte, and perhaps another length or a suffix. */
    private Bytes damaged(byte[] raw) {
        raw[9 + random.nextInt(raw.length - 9)] = (byte) random.nextInt();
        Bytes key =
                EncodedKey.encode(
                        Bytes.wrap(
                                Arrays.copyOf(
                                        raw,
                                        random.nextBoolean()
                                                ? raw.length
                                                : 9 + random.nextInt(raw.length))));
        return random.nextInt(20) == 0 ? key.concat(Bytes.ofLong(7)) : key;
    }

    TableInfo anyTable() {
        return table(List.of(column(any(SAMPLES), 0), column(any(SAMPLES), 0)));
    }

    /** Returns an encoded value for a column of {@link #anyTable}. */
    static Bytes sampleValue(KeyColumn column) {
        return hex(
                SAMPLES.stream()
                        .filter(one -> column(one, 0).equals(column))
                        .findFirst()
                        .orElse(SAMPLES.get(0))[6]);
    }

    private TableInfo table(List<KeyColumn> columns) {
        String index = any(NAMES);
        boolean rowId = index.equals("PRIMARY");
        boolean clustered = !rowId && random.nextBoolean();
        KeyColumn handle =
                rowId
                        ? KeyLayout.ROW_ID
                        : KeyColumn.handle("id", KeyColumn.ROW_HANDLE, random.nextBoolean());
        List<TableInfo.Partition> partitions =
                random.nextBoolean()
                        ? List.of()
                        : List.of(
                                new TableInfo.Partition(46, any(NAMES), ""),
                                new TableInfo.Partition(48, "p1", ""));
        return new TableInfo(
                45,
                any(NAMES),
                any(NAMES),
                List.of(new TableInfo.Index(2, index, random.nextBoolean())),
                partitions,
                "",
                0,
                false,
                false,
                1_000,
                new KeyLayout(
                        clustered ? columns : List.of(handle), Map.of(2L, columns), clustered));
    }

    @Test
    void theLastRegionHoldsATableOnlyOnceItExists() {
        TableRanges table = new TableRanges(table(List.of()));
        Bytes earlier = TableKeys.table(40).start();
        for (Bytes end :
                List.of(Bytes.EMPTY, TableKeys.table(TableKeys.ALLOCATED_ID_MAX + 9).start())) {
            assertFalse(table.existedAt(Instant.EPOCH, List.of(new KeySpan(earlier, end))));
            assertTrue(
                    table.existedAt(Instant.ofEpochSecond(2), List.of(new KeySpan(earlier, end))));
        }
        assertTrue(
                table.existedAt(
                        Instant.EPOCH, List.of(new KeySpan(earlier, TableKeys.table(50).start()))));
    }

    @Test
    void withoutNamesALossHasEveryIdThatTheKeysAllow() {
        List<RegionRun> runs =
                Stream.of(
                                new KeySpan(Bytes.EMPTY, TableKeys.table(4).start()),
                                TableKeys.rows(7),
                                new KeySpan(TableKeys.table(9).start(), TableKeys.rows(12).start()))
                        .map(span -> new RegionRun(span, 1, 0, 1, 0, 0, 0))
                        .toList();
        assertEquals(
                "TiDB's metadata, which every table needs, d.a (1 region), t9 (1"
                        + " region); also any table or partition among t1 to t3, t10 to t12",
                AffectedTables.text(
                        runs,
                        Catalog.of(
                                List.of(TableInfo.named(7, "d", "a")),
                                Catalog.startIds(runs),
                                "timed out")));
    }

    private <T> T any(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }
}
