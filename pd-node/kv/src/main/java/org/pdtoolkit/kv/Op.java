package org.pdtoolkit.kv;

import java.util.List;
import org.pdtoolkit.bytes.Bytes;

/**
 * A KV operation, alone or in a transaction. The records mirror etcd's requests of the same name.
 */
public sealed interface Op {

    enum SortTarget {
        KEY,
        VERSION,
        CREATE,
        MOD,
        VALUE
    }

    enum SortOrder {
        NONE,
        ASCEND,
        DESCEND
    }

    /**
     * Reads a range of keys.
     *
     * @param revision the revision to read; 0 or less for the current one. In a transaction a
     *     negative revision fails with COMPACTED
     * @param limit maximum number of keys; 0 or less for no limit
     * @param minMod minimum mod revision. All four revision filters are inclusive, and 0 disables
     *     them
     * @param serializable whether the read may be served from local state, without a quorum
     */
    record Range(
            KeyRange range,
            long revision,
            long limit,
            SortTarget sortTarget,
            SortOrder sortOrder,
            boolean keysOnly,
            boolean countOnly,
            long minMod,
            long maxMod,
            long minCreate,
            long maxCreate,
            boolean serializable)
            implements Op {

        /** Returns a linearizable read of {@code range} at the current revision, in key order. */
        public static Range of(KeyRange range) {
            return new Range(
                    range, 0, 0, SortTarget.KEY, SortOrder.NONE, false, false, 0, 0, 0, 0, false);
        }

        public static Range of(Bytes key) {
            return of(KeyRange.single(key));
        }

        public Range asSerializable() {
            return new Range(
                    range,
                    revision,
                    limit,
                    sortTarget,
                    sortOrder,
                    keysOnly,
                    countOnly,
                    minMod,
                    maxMod,
                    minCreate,
                    maxCreate,
                    true);
        }
    }

    /**
     * Writes one key.
     *
     * @param lease id of the lease to attach, or 0
     * @param ignoreValue whether to keep the existing value
     * @param ignoreLease whether to keep the existing lease
     */
    record Put(
            Bytes key,
            Bytes value,
            long lease,
            boolean previous,
            boolean ignoreValue,
            boolean ignoreLease)
            implements Op {

        public static Put of(Bytes key, Bytes value) {
            return of(key, value, 0);
        }

        public static Put of(Bytes key, Bytes value, long lease) {
            return new Put(key, value, lease, false, false, false);
        }
    }

    /** Deletes keys. */
    record Delete(KeyRange range, boolean previous) implements Op {
        public static Delete of(Bytes key) {
            return new Delete(KeyRange.single(key), false);
        }
    }

    /** Evaluates all compares, then executes one branch in order, as a single revision. */
    record Txn(List<Compare> compares, List<Op> success, List<Op> failure) implements Op {
        public Txn {
            compares = List.copyOf(compares);
            success = List.copyOf(success);
            failure = List.copyOf(failure);
        }

        /** Returns a transaction with an empty failure branch. */
        public static Txn when(List<Compare> compares, List<Op> success) {
            return new Txn(compares, success, List.of());
        }
    }
}
