package org.pdtoolkit.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.content.RestoredHistory;
import org.pdtoolkit.member.group.Lineage;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;

/** Tests the history record that a restore writes. */
class RestoredHistoryTest {
    private static final Lineage SAVED = Lineage.NONE.begin(17, 1_000, 2);

    @Test
    void theSavedHistoryBecomesThePredecessor() throws IOException {
        assertEquals(History.pending(History.Origin.RESTORE, 17), restore("a", SAVED).history());
        assertEquals(History.pending(History.Origin.RESTORE, 0), restore("a", null).history());
    }

    @Test
    void onlyEqualDataHasAnEqualChecksum() throws IOException {
        assertEquals(restore("a", SAVED), restore("a", SAVED));
        assertNotEquals(restore("a", SAVED).source(), restore("b", SAVED).source());
    }

    private static Lineage restore(String value, Lineage saved) throws IOException {
        List<Pair> written = new ArrayList<>();
        ContentSink sink = new RestoredHistory(new Pairs(written));
        Pair data = new Pair(Bytes.utf8("key"), Bytes.utf8(value));
        sink.pair(Space.HISTORY, data);
        if (saved != null) {
            sink.pair(Space.META, new Pair(Lineage.KEY, saved.encode()));
        }
        sink.end();
        assertEquals(List.of(data.key(), Lineage.KEY), written.stream().map(Pair::key).toList());
        return Lineage.decode(written.get(1).value());
    }

    /** Collects the pairs and ignores the rest. */
    private record Pairs(List<Pair> written) implements ContentSink {
        @Override
        public void pair(Space space, Pair pair) {
            written.add(pair);
        }

        @Override
        public void log(LogHead head) {}

        @Override
        public void entry(LogRecord entry) {}

        @Override
        public void state(AppliedState applied) {}

        @Override
        public void snapshot(long index, long term) {}

        @Override
        public void snapshotBytes(byte[] piece, int length) {}

        @Override
        public void region(long id, Bytes value) {}

        @Override
        public void end() {}
    }
}
