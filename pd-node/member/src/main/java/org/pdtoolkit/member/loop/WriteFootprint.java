package org.pdtoolkit.member.loop;

import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.kv.txn.OpCost;

/**
 * Measures the existing key-value pairs that a write would replace or delete. Sizes are computed as
 * in {@link OpCost}.
 */
final class WriteFootprint {
    private final KvMachine machine;
    private long replacedBytes;
    private long deletedBytes;
    private boolean createsKey;

    WriteFootprint(Op write, KvMachine machine) {
        this.machine = machine;
        add(write);
    }

    private void add(Op op) {
        if (op instanceof Op.Put put) {
            long bytes = storedBytes(KeyRange.single(put.key()));
            createsKey |= bytes == 0;
            replacedBytes += bytes;
        } else if (op instanceof Op.Delete delete) {
            deletedBytes += storedBytes(delete.range());
        } else if (op instanceof Op.Txn txn) {
            txn.success().forEach(this::add);
            txn.failure().forEach(this::add);
        }
    }

    private long storedBytes(KeyRange keys) {
        long bytes = 0;
        for (KeyValue pair : machine.range(Op.Range.of(keys)).pairs()) {
            bytes += OpCost.of(Op.Put.of(pair.key(), pair.value()));
        }
        return bytes;
    }

    long replacedBytes() {
        return replacedBytes;
    }

    long deletedBytes() {
        return deletedBytes;
    }

    boolean createsKey() {
        return createsKey;
    }
}
