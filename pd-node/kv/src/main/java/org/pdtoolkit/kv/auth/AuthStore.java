package org.pdtoolkit.kv.auth;

import org.pdtoolkit.kv.AuthChange;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;

/**
 * Holds the current {@link AuthState}. {@link #state} is thread-safe. The other methods run only on
 * the "apply" thread, which publishes a new state after the storage batch with its changes is
 * committed.
 */
public final class AuthStore {
    private volatile AuthState state;

    public AuthStore(OrderedStore store) {
        load(store);
    }

    public AuthState state() {
        return state;
    }

    /**
     * Adds the writes for an auth change to {@code batch}. Returns the new state, to be passed to
     * {@link #publish} after the batch is committed.
     *
     * @throws KvException if the change is rejected; the batch is then unchanged
     */
    public AuthState stage(AuthChange change, Batch batch) {
        AuthState next = AuthRules.next(state, change);
        if (next != state) {
            AuthRecords.stage(batch, state, next);
        }
        return next;
    }

    public void publish(AuthState next) {
        state = next;
    }

    /** Loads the auth state from the store, at startup or after a snapshot was installed. */
    public void load(OrderedStore store) {
        try (OrderedStore.View view = store.view()) {
            state = AuthRecords.load(view);
        }
    }
}
