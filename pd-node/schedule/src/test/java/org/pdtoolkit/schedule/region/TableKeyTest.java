package org.pdtoolkit.schedule.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;

class TableKeyTest {
    private static Bytes hex(String text) {
        return Bytes.wrap(HexFormat.of().parseHex(text));
    }

    /** Checks the memcomparable key encoding against the examples in the MyRocks documentation. */
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    RAW              | ENCODED
                    ''               | 0000000000000000f7
                    010203           | 0102030000000000fa
                    01020300         | 0102030000000000fb
                    0102030405060708 | 0102030405060708ff0000000000000000f7
                    """)
    void keysAreEncodedInGroups(String raw, String encoded) {
        assertEquals(hex(encoded), EncodedKey.encode(hex(raw)));
        assertEquals(hex(raw), EncodedKey.decode(hex(encoded)));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    RAW KEY                                  | KEYSPACE | TABLE | IN AN INDEX
                    748000000000000005                       | ''       | 5     | false
                    7480000000000000055f72                   | ''       | 5     | false
                    7480000000000000055f698000000000000002   | ''       | 5     | true
                    7800000174800000000000000a               | 78000001 | 10    | false
                    """)
    void parsesTheTableOfAKey(String raw, String keyspace, long table, boolean index) {
        Bytes encoded = EncodedKey.encode(hex(raw));
        TableKey key = TableKey.of(encoded);
        assertEquals(hex(keyspace), key.keyspace());
        assertEquals(table, key.table());
        assertEquals(index, key.index() != null);
        assertTrue(key.tableSpan().contains(encoded));
        assertTrue(!index || key.indexSpan().contains(encoded));
    }

    @Test
    void otherKeysHaveNoTable() {
        assertNull(TableKey.of(Bytes.EMPTY));
        assertNull(TableKey.of(Bytes.utf8("t")), "not encoded");
        assertNull(TableKey.of(EncodedKey.encode(Bytes.utf8("meta"))));
        assertNull(TableKey.of(hex("0102030000000001fa")), "a group that is filled up with 1");
        assertNull(TableKey.of(hex("010203000000000010")), "a group of no possible size");
    }
}
