package org.pdtoolkit.kv;

import java.util.List;

/** Result of an {@link Op}. {@code revision} is the store revision after the operation. */
public sealed interface OpResult {
    long revision();

    /**
     * The result of a range read.
     *
     * @param count number of keys in the range, ignoring the limit and filters
     * @param more whether more keys matched than the limit allowed
     */
    record Range(long revision, List<KeyValue> pairs, long count, boolean more)
            implements OpResult {
        public Range {
            pairs = List.copyOf(pairs);
        }

        /** Returns the first pair, or {@code null} if there is none. */
        public KeyValue first() {
            return pairs.isEmpty() ? null : pairs.get(0);
        }
    }

    /**
     * The result of a put.
     *
     * @param previous the pair before the put; {@code null} if absent or not requested
     */
    record Put(long revision, KeyValue previous) implements OpResult {}

    /**
     * The result of a delete.
     *
     * @param previous the deleted pairs in key order, if requested
     */
    record Delete(long revision, long deleted, List<KeyValue> previous) implements OpResult {
        public Delete {
            previous = List.copyOf(previous);
        }
    }

    /**
     * The result of a transaction.
     *
     * @param responses one result per operation of the executed branch
     */
    record Txn(long revision, boolean succeeded, List<OpResult> responses) implements OpResult {
        public Txn {
            responses = List.copyOf(responses);
        }
    }
}
