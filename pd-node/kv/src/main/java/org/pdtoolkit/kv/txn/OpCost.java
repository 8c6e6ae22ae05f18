package org.pdtoolkit.kv.txn;

import java.util.List;
import org.pdtoolkit.kv.Op;

/** Estimates the storage cost of an operation for the quota check, as etcd does. */
public final class OpCost {
    /** Overhead per put, in addition to the key and value. */
    private static final int PUT_BYTES = 256;

    public static final int LEASE_BYTES = 64;

    private OpCost() {}

    /**
     * Returns the estimated storage cost in bytes, or 0 if the operation contains no put. For a
     * transaction, this is the cost of its more expensive branch.
     */
    public static long of(Op op) {
        if (op instanceof Op.Put put) {
            return PUT_BYTES + put.key().size() + put.value().size();
        }
        if (op instanceof Op.Txn txn) {
            return Math.max(sum(txn.success()), sum(txn.failure()));
        }
        return 0;
    }

    private static long sum(List<Op> ops) {
        long bytes = 0;
        for (Op op : ops) {
            bytes += of(op);
        }
        return bytes;
    }
}
