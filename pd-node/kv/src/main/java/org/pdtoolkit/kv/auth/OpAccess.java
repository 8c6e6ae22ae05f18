package org.pdtoolkit.kv.auth;

import java.util.List;
import java.util.function.LongFunction;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Caller;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;

/**
 * Checks a caller's permissions for operations. A transaction is checked in full, including both
 * branches and nested transactions. Thread-safe.
 *
 * <p>The methods throw {@link KvException} with USER_EMPTY, AUTH_OLD_REVISION or PERMISSION_DENIED.
 */
public final class OpAccess {
    private final AuthState state;
    private final Caller caller;
    private final LongFunction<List<Bytes>> leaseKeys;

    /**
     * Creates a permission checker for one caller.
     *
     * @param leaseKeys returns the keys attached to a lease; empty if the lease does not exist
     */
    public OpAccess(AuthState state, Caller caller, LongFunction<List<Bytes>> leaseKeys) {
        this.state = state;
        this.caller = caller;
        this.leaseKeys = leaseKeys;
    }

    /** Checks that the caller may execute {@code op}. */
    public void require(Op op) {
        if (op instanceof Op.Range range) {
            requireRead(range.range());
        } else if (op instanceof Op.Put put) {
            requirePut(put);
        } else if (op instanceof Op.Delete delete) {
            state.requireWrite(caller, delete.range());
            if (delete.previous()) {
                requireRead(delete.range());
            }
        } else if (op instanceof Op.Txn txn) {
            for (Compare compare : txn.compares()) {
                requireRead(compare.range());
            }
            txn.success().forEach(this::require);
            txn.failure().forEach(this::require);
        }
    }

    /** Checks that the caller may read {@code range}. */
    public void requireRead(KeyRange range) {
        state.requireRead(caller, range);
    }

    /** Checks that the caller is authenticated, if auth is enabled. */
    public void requireUser() {
        state.requireUser(caller);
    }

    /**
     * Checks that the caller may write all keys of the lease, as required to renew it, revoke it,
     * or attach a key to it.
     */
    public void requireLeaseWrite(long lease) {
        state.requireUser(caller);
        if (!state.isUnrestricted(caller)) {
            leaseKeys.apply(lease).forEach(key -> state.requireWrite(caller, KeyRange.single(key)));
        }
    }

    /** Checks that the caller may read all keys of the lease. */
    public void requireLeaseRead(long lease) {
        state.requireUser(caller);
        if (!state.isUnrestricted(caller)) {
            leaseKeys.apply(lease).forEach(key -> state.requireRead(caller, KeyRange.single(key)));
        }
    }

    private void requirePut(Op.Put put) {
        KeyRange key = KeyRange.single(put.key());
        state.requireWrite(caller, key);
        if (put.lease() != 0) {
            requireLeaseWrite(put.lease());
        }
        if (put.previous()) {
            requireRead(key);
        }
    }
}
