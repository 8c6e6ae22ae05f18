package org.pdtoolkit.kv.auth;

import org.pdtoolkit.kv.AuthChange;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;

/**
 * Holds the current {@link AuthState}. Thread: any for {@link #state}; otherwise apply, which
 * publishes a staged state after its batch is committed.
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
     * Stages a change. Returns the state to pass to {@link #publish}.
     *
     * @throws KvException if the change is rejected; nothing is staged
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
