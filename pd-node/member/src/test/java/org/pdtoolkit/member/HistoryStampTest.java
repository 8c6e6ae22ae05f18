package org.pdtoolkit.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.kv.group.History.Origin;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.member.group.Lineage;

/** Tests which histories may exchange messages, and which replace each other. */
class HistoryStampTest {
    private static final long PD = 7;
    private static final Map<String, HistoryStamp> STAMPS = stamps();

    private static Map<String, HistoryStamp> stamps() {
        Lineage first = Lineage.NONE.begin(1, 100, 2);
        Lineage pending = first.successor(Origin.RESTORE, 55);
        Lineage forced = first.successor(Origin.FORCED, 9).begin(5, 300, 0);
        Map<String, HistoryStamp> all = new TreeMap<>();
        all.put("empty", HistoryStamp.of(Lineage.NONE, 0));
        all.put("joining", new HistoryStamp(Lineage.NONE, 0, true, 0, 0));
        all.put("lost-term-2", new HistoryStamp(Lineage.NONE, 0, false, 99, 2));
        all.put("lost-term-3", new HistoryStamp(Lineage.NONE, 0, false, 99, 3));
        all.put("first", HistoryStamp.of(first, PD));
        all.put("unrelated", HistoryStamp.of(Lineage.NONE.begin(2, 900, 2), 8));
        all.put("pending", HistoryStamp.of(pending, PD));
        all.put("other-file", HistoryStamp.of(first.successor(Origin.RESTORE, 56), PD));
        all.put("restored", HistoryStamp.of(pending.begin(3, 200, 2), PD));
        all.put("restored-again", HistoryStamp.of(pending.begin(4, 400, 2), PD));
        all.put("forced", HistoryStamp.of(forced, PD));
        all.put(
                "forced-too",
                HistoryStamp.of(first.successor(Origin.FORCED, 9).begin(6, 350, 0), PD));
        all.put(
                "forced-twice",
                HistoryStamp.of(forced.successor(Origin.FORCED, 20).begin(8, 50, 0), PD));
        all.put(
                "old-backup",
                HistoryStamp.of(Lineage.NONE.successor(Origin.RESTORE, 57).begin(9, 500, 2), PD));
        all.put("upgraded", HistoryStamp.of(Lineage.upgraded(1, PD), PD));
        all.put("other-upgraded", HistoryStamp.of(Lineage.upgraded(1, 8), 8));

        return all;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    empty          | empty          | accepts
                    empty          | first          | accepts
                    empty          | upgraded       | accepts
                    empty          | pending        | refuses
                    empty          | restored       | refuses
                    empty          | forced         | refuses
                    joining        | restored       | accepts
                    joining        | forced         | accepts
                    lost-term-2    | first          | refuses
                    lost-term-3    | first          | accepts
                    first          | first          | accepts
                    unrelated      | first          | refuses
                    first          | upgraded       | accepts
                    first          | other-upgraded | refuses
                    forced         | upgraded       | refuses
                    pending        | first          | refuses
                    pending        | pending        | accepts
                    pending        | restored       | accepts
                    pending        | other-file     | refuses
                    other-file     | restored       | refuses
                    restored       | other-upgraded | refuses
                    restored       | first          | supersedes
                    restored       | unrelated      | refuses
                    restored-again | restored       | supersedes
                    restored-again | forced         | supersedes
                    old-backup     | upgraded       | supersedes
                    old-backup     | other-upgraded | refuses
                    forced         | first          | supersedes
                    forced-twice   | first          | supersedes
                    forced-too     | forced         | refuses
                    upgraded       | other-upgraded | refuses
                    """)
    void comparesBothWays(String left, String right, String relation) {
        HistoryStamp one = STAMPS.get(left);
        HistoryStamp other = STAMPS.get(right);
        boolean accepts = relation.equals("accepts");
        assertEquals(
                List.of(accepts, accepts, relation.equals("supersedes"), false),
                List.of(
                        one.accepts(other),
                        other.accepts(one),
                        one.supersedes(other),
                        other.supersedes(one)));
    }

    @Test
    void decodesWholeStampsOnly() {
        for (HistoryStamp stamp : STAMPS.values()) {
            byte[] bytes = stamp.encode().toArray();
            assertEquals(stamp, HistoryStamp.decode(bytes));
            HistoryStamp outliving = stamp.withOutlived(-7);
            assertEquals(outliving, HistoryStamp.decode(outliving.encode().toArray()));
            for (int length = 0; length < bytes.length; length++) {
                byte[] part = Arrays.copyOf(bytes, length);
                if (length == bytes.length - Long.BYTES) {
                    assertEquals(
                            stamp, HistoryStamp.decode(part), "as the previous release sends it");
                } else {
                    assertThrows(IllegalArgumentException.class, () -> HistoryStamp.decode(part));
                }
            }
        }
    }
}
