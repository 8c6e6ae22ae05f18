package org.pdtoolkit.ctl.tidb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.keys.KeyLabel;
import org.pdtoolkit.ctl.keys.KeyText;
import org.pdtoolkit.ctl.keys.Keys;
import org.pdtoolkit.schedule.region.EncodedKey;

/**
 * Checks that a printed key parses to the same key or is refused, in both notations, and that typed
 * text is parsed or refused. The first two bytes of an input select the table and its columns.
 */
@Tag("long")
class TableKeyFuzzer {
    private static final int TABLES = 1 << 10;
    private static final List<TableInfo> SAMPLES =
            Stream.generate(new KeyNameTest()::anyTable).limit(TABLES).toList();

    static Stream<byte[]> seeds() {
        List<Bytes> seeds = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            Bytes selector = Bytes.wrap(new byte[] {0, (byte) i});
            TableInfo table = SAMPLES.get(i);
            Bytes key = Bytes.utf8("_i").concat(Bytes.ofLong(2 ^ Long.MIN_VALUE));
            for (KeyColumn column : table.layout().entry(2)) {
                key = key.concat(KeyNameTest.sampleValue(column));
            }
            seeds.add(selector.concat(key));
            seeds.add(
                    selector.concat(
                            Bytes.utf8(
                                    KeyName.parse(KeyName.of(table, encode(table, key))).part())));
        }
        Stream.of("t45_r7", "x3/t45_i2('a',5u,1.5,7ns,NULL,#00)", "row 7", "_r12345678")
                .forEach(text -> seeds.add(Bytes.utf8("ab" + text)));
        return seeds.stream().map(Bytes::toArray);
    }

    private static Bytes encode(TableInfo table, Bytes suffix) {
        return EncodedKey.encode(
                TableKeys.prefix(table.idsOf(table.indexes().get(0)).get(0)).concat(suffix));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        if (input.length < Character.BYTES) {
            return;
        }
        TableInfo table = SAMPLES.get(ByteBuffer.wrap(input).getChar() % TABLES);
        Bytes rest = Bytes.copyOf(input, Character.BYTES, input.length);
        Bytes key = encode(table, rest);
        for (Bytes any : List.of(key, rest, EncodedKey.encode(rest))) {
            assertArrayEquals(any.toArray(), Keys.parse(KeyText.of(any.toArray()), "table"));
            assertNotNull(KeyLabel.of(HexFormat.of().formatHex(any.toArray())));
        }
        String printed = KeyName.of(table, key);
        assertTrue(printed.chars().noneMatch(Character::isISOControl), printed);
        orRefused(() -> assertEquals(key, KeyName.parse(printed).key(table), printed));
        String typed = rest.toUtf8();
        Keys.FORMATS.forEach(format -> orRefused(() -> Keys.parse(typed, format)));
        KeyName name = KeyName.parse(table.label(TableKeys.idOf(key)) + " " + typed);
        if (name != null) {
            orRefused(() -> name.key(table));
            orRefused(() -> name.ranges(table));
        }
    }

    private static void orRefused(Runnable parser) {
        try {
            parser.run();
        } catch (CtlException refused) {
            assertNotNull(refused.getMessage());
        }
    }
}
