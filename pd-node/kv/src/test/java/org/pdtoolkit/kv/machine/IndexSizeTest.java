package org.pdtoolkit.kv.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.pdtoolkit.kv.machine.Machine.all;
import static org.pdtoolkit.kv.machine.Machine.error;
import static org.pdtoolkit.kv.machine.Machine.utf8;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.mvcc.HistorySize;
import org.pdtoolkit.kv.mvcc.IndexSize;

/** Tests memory accounting for the key index and for responses. */
class IndexSizeTest {
    private final Machine machine = new Machine(new KvLimits(2, 128, 3));

    @Test
    void itCountsWhatIsReadableAndNothingElse() {
        assertEquals(new IndexSize(0, 0, 0), machine.kv.indexSize());
        machine.put("k", "1");
        machine.put("k", "2");
        machine.put("other", "1");
        machine.delete("other");
        assertEquals(new IndexSize(2, 6, 4), machine.kv.indexSize());
        machine.put("k", "3");
        machine.compact(machine.kv.revision());
        machine.sweep();
        assertEquals(new IndexSize(1, 1, 1), machine.kv.indexSize());
    }

    @Test
    void compactionFreesExactlyTheHistoryThatWasCounted() {
        machine.put("live", "v".repeat(100_000));
        assertEquals(new HistorySize(0, 0), machine.kv.historySize());
        machine.put("shrunk", "v".repeat(50_000));
        machine.put("shrunk", "v");
        machine.put("deleted", "v".repeat(20_000));
        machine.delete("deleted");
        machine.put("recreated", "v");
        machine.delete("recreated");
        machine.put("recreated", "v");
        assertEquals(70_000, machine.kv.historySize().compactableBytes(), 1_000);
        machine.restart();
        long history = machine.kv.historySize().compactableBytes();
        assertEquals(70_000, history, 1_000);
        machine.compact(machine.kv.revision());
        machine.sweep();
        assertEquals(new HistorySize(0, history), machine.kv.historySize());
    }

    @Test
    void aRestartedMemberCountsTheSame() {
        Random random = new Random(1);
        for (int i = 0; i < 400; i++) {
            String key = "k".repeat(1 + random.nextInt(9));
            if (random.nextInt(3) == 0) {
                machine.delete(key);
            } else {
                machine.put(key, "v" + i);
            }
            if (i % 50 == 49) {
                machine.compact(machine.kv.revision() - random.nextInt(9));
            }
            if (i % 20 == 19) {
                IndexSize before = machine.kv.indexSize();
                machine.restart();
                assertEquals(before, machine.kv.indexSize(), "after change " + i);
            }
        }
    }

    @Test
    void aReadIsRefusedThatWouldTakeMoreMemoryThanAllowed() {
        Machine small = new Machine(KvLimits.DEFAULT.withResponseBytesMax(2_000));
        for (int i = 0; i < 9; i++) {
            small.put("k" + i, "v".repeat(300));
        }
        assertEquals(KvError.ANSWER_TOO_LARGE, error(() -> small.range(Op.Range.of(all()))));
        assertEquals(utf8("v".repeat(300)), small.get("k3").value());
    }
}
