package org.pdtoolkit.net.auth;

import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.AuthControl;
import org.pdtoolkit.kv.AuthListener;
import org.pdtoolkit.kv.Caller;

/** Issues auth tokens at login and validates them on each request. Thread-safe and non-blocking. */
public interface TokenService extends AuthListener {
    /**
     * Completes, normally or exceptionally, when this member can validate {@code token}. The member
     * may first have to apply the log entry of the login.
     */
    CompletableFuture<Void> awaitLoginApplied(String token);

    /**
     * Returns the user that the token identifies.
     *
     * @throws org.pdtoolkit.kv.KvException INVALID_AUTH_TOKEN if the token is invalid or expired
     */
    Caller authenticate(String token);

    /** Returns the random token prefix for {@link org.pdtoolkit.kv.AuthChange.Login}. */
    String newPrefix();

    /**
     * Returns the token for a user whose login has been applied. May compute a signature.
     *
     * @throws IllegalStateException if this member can only verify tokens
     */
    String issue(String user, AuthControl.Changed login);
}
