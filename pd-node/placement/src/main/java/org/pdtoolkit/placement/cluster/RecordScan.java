package org.pdtoolkit.placement.cluster;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.election.OwnedKv;

/**
 * Reads key ranges from this member's copy of the store. A range that is too large for one response
 * is read in pages, so the caller must be its only writer.
 *
 * <p>Thread: the owner of the cluster.
 */
final class RecordScan {
    private static final int FIRST_PAGE_KEYS = 16_384;

    private final OwnedKv kv;
    private final Deque<KeyRange> remaining;
    private final BiConsumer<List<KeyValue>, KvException> done;
    private final List<KeyValue> found = new ArrayList<>();

    /** Keys per response; 0 for no limit. */
    private int limit;

    private RecordScan(
            OwnedKv kv, List<KeyRange> ranges, BiConsumer<List<KeyValue>, KvException> done) {
        this.kv = kv;
        this.remaining = new ArrayDeque<>(ranges);
        this.done = done;
    }

    /** Calls {@code done} with all pairs and null, or with null and the failure. */
    static void read(
            OwnedKv kv, List<KeyRange> ranges, BiConsumer<List<KeyValue>, KvException> done) {
        new RecordScan(kv, ranges, done).next();
    }

    private void next() {
        if (remaining.isEmpty()) {
            done.accept(found, null);
            return;
        }
        Op.Range page =
                new Op.Range(
                        remaining.peek(),
                        0,
                        limit,
                        Op.SortTarget.KEY,
                        Op.SortOrder.NONE,
                        false,
                        false,
                        0,
                        0,
                        0,
                        0,
                        true);
        kv.txn(List.of(), List.of(page), List.of(), this::onPage);
    }

    private void onPage(OpResult.Txn result, KvException error) {
        if (error == null) {
            take((OpResult.Range) result.responses().get(0));
        } else if (error.error() == KvError.ANSWER_TOO_LARGE && limit != 1) {
            limit = limit == 0 ? FIRST_PAGE_KEYS : limit / 2;
        } else {
            done.accept(null, error);
            return;
        }
        next();
    }

    private void take(OpResult.Range page) {
        KeyRange range = remaining.remove();
        found.addAll(page.pairs());
        if (page.more()) {
            KeyValue last = found.get(found.size() - 1);
            // The byte 0 after a key makes the next possible key.
            remaining.push(new KeyRange(last.key().concat(KeyRange.OPEN_END), range.end()));
        } else {
            limit = 0;
        }
    }
}
