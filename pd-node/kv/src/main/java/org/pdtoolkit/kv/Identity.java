package org.pdtoolkit.kv;

/** The credentials that a client presented. */
public interface Identity {
    /** The identity of a client without credentials. */
    Identity ANONYMOUS = () -> Caller.ANONYMOUS;

    /**
     * Authenticates the client. Validates the credentials on every call, because a token may expire
     * or be revoked. Only called while {@link AuthView#enabled}. May be called from any thread, and
     * must not block.
     *
     * @throws KvException INVALID_AUTH_TOKEN
     */
    Caller caller();
}
