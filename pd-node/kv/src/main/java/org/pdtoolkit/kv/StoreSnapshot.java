package org.pdtoolkit.kv;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;

/**
 * Reads the local store in pages, so that no range is too large for one response. Local reads need
 * no quorum and complete synchronously.
 *
 * @param revision a locally applied revision, or 0 to read each page at the current revision
 */
public record StoreSnapshot(
        Function<Op.Range, CompletableFuture<OpResult.Range>> store, long revision) {
    private static final int PAGE_KEYS = 4_096;

    /** Returns null if the key does not exist. */
    public KeyValue get(Bytes key) {
        return page(KeyRange.single(key), 1).first();
    }

    public void forEach(KeyRange keys, Consumer<KeyValue> action) {
        OpResult.Range page = page(keys, PAGE_KEYS);
        page.pairs().forEach(action);
        while (page.more()) {
            int size = page.pairs().size();
            Bytes next = page.pairs().get(size - 1).key().concat(Bytes.wrap(new byte[] {0}));
            page = page(new KeyRange(next, keys.end()), Math.min(2 * size, PAGE_KEYS));
            page.pairs().forEach(action);
        }
    }

    private OpResult.Range page(KeyRange keys, int limit) {
        Op.Range range =
                new Op.Range(
                        keys,
                        revision,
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
        try {
            return store.apply(range).join();
        } catch (CompletionException e) {
            if (limit == 1 || !tooLarge(e)) {
                throw e;
            }
            return page(keys, limit / 2);
        }
    }

    private static boolean tooLarge(Throwable failure) {
        return failure instanceof KvException refused
                ? refused.error() == KvError.ANSWER_TOO_LARGE
                : failure != null && tooLarge(failure.getCause());
    }
}
