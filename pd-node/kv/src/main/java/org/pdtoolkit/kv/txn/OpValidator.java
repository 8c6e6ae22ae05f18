package org.pdtoolkit.kv.txn;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;

/**
 * Stateless validation of a request before it is proposed. These checks must not run when a command
 * is applied, because the limits are local settings and members could diverge.
 *
 * <p>Thread-safe.
 */
public final class OpValidator {
    /**
     * Hard limit on the nesting depth of transactions. It matters only if the limit on operations
     * per transaction is raised, because the default of that limit already restricts the depth to
     * 129.
     */
    public static final int DEPTH_MAX = 256;

    private OpValidator() {}

    /**
     * Validates a request.
     *
     * @param txnOpsMax maximum length of each list in a transaction; for a nested transaction, it
     *     is reduced by the length of the parent's longest list
     * @throws KvException KEY_EMPTY, VALUE_PROVIDED, LEASE_PROVIDED, TOO_MANY_OPS, DUPLICATE_KEY
     */
    public static void check(Op op, int txnOpsMax) {
        checkShape(op, txnOpsMax, 0);
        if (op instanceof Op.Txn txn) {
            new Branch(txn.success());
            new Branch(txn.failure());
        }
    }

    /** Returns whether {@code txn} contains only ranges and so needs no replication. */
    public static boolean readOnly(Op.Txn txn) {
        return allRanges(txn.success()) && allRanges(txn.failure());
    }

    /** Returns whether a read-only {@code txn} may be served from local state. */
    public static boolean serializable(Op.Txn txn) {
        return allSerializable(txn.success()) && allSerializable(txn.failure());
    }

    private static boolean allRanges(List<Op> ops) {
        return ops.stream().allMatch(op -> op instanceof Op.Range);
    }

    private static boolean allSerializable(List<Op> ops) {
        return ops.stream().allMatch(op -> op instanceof Op.Range range && range.serializable());
    }

    private static void checkShape(Op op, int txnOpsMax, int depth) {
        if (op instanceof Op.Range range) {
            requireKey(range.range().key());
        } else if (op instanceof Op.Put put) {
            requireKey(put.key());
            rejectIf(put.ignoreValue() && !put.value().isEmpty(), KvError.VALUE_PROVIDED);
            rejectIf(put.ignoreLease() && put.lease() != 0, KvError.LEASE_PROVIDED);
        } else if (op instanceof Op.Delete delete) {
            requireKey(delete.range().key());
        } else if (op instanceof Op.Txn txn) {
            int longest =
                    Math.max(
                            txn.compares().size(),
                            Math.max(txn.success().size(), txn.failure().size()));
            rejectIf(longest > txnOpsMax || depth == DEPTH_MAX, KvError.TOO_MANY_OPS);
            for (Compare compare : txn.compares()) {
                requireKey(compare.range().key());
            }
            txn.success().forEach(inner -> checkShape(inner, txnOpsMax - longest, depth + 1));
            txn.failure().forEach(inner -> checkShape(inner, txnOpsMax - longest, depth + 1));
        }
    }

    private static void requireKey(Bytes key) {
        rejectIf(key.isEmpty(), KvError.KEY_EMPTY);
    }

    private static void rejectIf(boolean bad, KvError error) {
        if (bad) {
            throw new KvException(error);
        }
    }

    /**
     * Collects the keys that one transaction branch writes and rejects duplicates, like etcd's
     * checkIntervals. A key must not be put twice, or both put and deleted in either order. The two
     * branches of a nested transaction are mutually exclusive and may overlap. A nested put is
     * checked against the deletes of its own level, the outer level, and earlier nested
     * transactions.
     */
    private static final class Branch {
        private Set<Bytes> puts = new HashSet<>();
        private RangeSet deletes = new RangeSet();

        Branch(List<Op> ops) {
            for (Op op : ops) {
                if (op instanceof Op.Delete delete) {
                    deletes.add(delete.range());
                }
            }
            for (Op op : ops) {
                if (op instanceof Op.Txn txn) {
                    addInner(new Branch(txn.success()), new Branch(txn.failure()));
                }
            }
            for (Op op : ops) {
                if (op instanceof Op.Put put) {
                    requireUnwritten(put.key());
                    puts.add(put.key());
                }
            }
        }

        private void addInner(Branch success, Branch failure) {
            success.puts.forEach(this::requireUnwritten);
            failure.puts.forEach(this::requireUnwritten);
            puts = union(puts, union(success.puts, failure.puts));
            deletes = union(deletes, union(success.deletes, failure.deletes));
        }

        private void requireUnwritten(Bytes key) {
            rejectIf(puts.contains(key) || deletes.contains(key), KvError.DUPLICATE_KEY);
        }

        // Merges the smaller set into the larger one, which keeps deep nesting cheap.
        private static Set<Bytes> union(Set<Bytes> one, Set<Bytes> other) {
            Set<Bytes> larger = one.size() >= other.size() ? one : other;
            larger.addAll(larger == one ? other : one);
            return larger;
        }

        private static RangeSet union(RangeSet one, RangeSet other) {
            RangeSet larger = one.size() >= other.size() ? one : other;
            larger.addAll(larger == one ? other : one);
            return larger;
        }
    }
}
