package org.pdtoolkit.net.auth;

import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.pdtoolkit.kv.AuthChange;
import org.pdtoolkit.kv.AuthControl;
import org.pdtoolkit.kv.Caller;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;

/**
 * etcd's simple tokens: sixteen random letters, a dot, and the log index of the login. Each member
 * caches a token in memory when it applies the login. A token expires a TTL after its last use on
 * this member. Deleting the user, changing the password, disabling auth or restarting the process
 * also invalidates it.
 *
 * <p>Thread-safe. {@link #onChanged} and {@link #onReplaced} run on the apply thread.
 */
public final class SimpleTokens implements TokenService {
    private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private static final int PREFIX_LETTERS = 16;
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Maximum number of log entries by which the login index in a token may exceed this member's
     * applied index. Within this limit, a request waits until the login is applied. Beyond it the
     * token is rejected: it may be forged, and a genuine client can log in again.
     */
    private static final long AHEAD_MAX = 5_000;

    /**
     * Beyond this many tokens, the least recently used one expires, and its client logs in again.
     */
    static final long TOKENS_MAX = Math.min(1_000_000, Runtime.getRuntime().maxMemory() >> 13);

    private final long ttlNanos;
    private final LongSupplier nanoTime;
    private final LongSupplier authRevision;
    private final LongSupplier appliedIndex;
    private final LongFunction<CompletableFuture<Void>> awaitApplied;
    private final SecureRandom random = new SecureRandom();

    // The valid logins by token, least recently used first. Guarded by this object.
    private final Map<String, Login> logins = new LinkedHashMap<>(16, 0.75f, true);
    private long sweptNanos;

    private static final class Login {
        private final String user;
        private long endNanos;

        Login(String user, long endNanos) {
            this.user = user;
            this.endNanos = endNanos;
        }
    }

    /**
     * Creates an empty token cache.
     *
     * @param ttlSeconds lifetime of a token after its last use
     * @param awaitApplied completes when this member has applied the given log index
     */
    public SimpleTokens(
            long ttlSeconds,
            LongSupplier nanoTime,
            LongSupplier authRevision,
            LongSupplier appliedIndex,
            LongFunction<CompletableFuture<Void>> awaitApplied) {
        this.ttlNanos = TimeUnit.SECONDS.toNanos(ttlSeconds);
        this.nanoTime = nanoTime;
        this.authRevision = authRevision;
        this.appliedIndex = appliedIndex;
        this.awaitApplied = awaitApplied;
        this.sweptNanos = nanoTime.getAsLong();
    }

    @Override
    public CompletableFuture<Void> awaitLoginApplied(String token) {
        long index = indexOf(token);
        long ahead = index - appliedIndex.getAsLong();
        return index > 0 && ahead > 0 && ahead <= AHEAD_MAX
                ? awaitApplied.apply(index)
                : CompletableFuture.completedFuture(null);
    }

    /** Returns the log index in the token, or 0 if the token is malformed. */
    private static long indexOf(String token) {
        int dot = token.indexOf('.');
        try {
            return dot < 0 ? 0 : Long.parseLong(token, dot + 1, token.length(), 10);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    @Override
    public synchronized Caller authenticate(String token) {
        Login login = logins.get(token);
        long now = nanoTime.getAsLong();
        if (login == null || now - login.endNanos > 0) {
            throw new KvException(KvError.INVALID_AUTH_TOKEN);
        }
        login.endNanos = now + ttlNanos;
        return new Caller(login.user, authRevision.getAsLong());
    }

    @Override
    public String newPrefix() {
        StringBuilder prefix = new StringBuilder(PREFIX_LETTERS);
        for (int i = 0; i < PREFIX_LETTERS; i++) {
            prefix.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        return prefix.toString();
    }

    @Override
    public String issue(String user, AuthControl.Changed login) {
        return login.token();
    }

    @Override
    public synchronized void onChanged(AuthChange change, AuthControl.Changed changed) {
        if (change instanceof AuthChange.Login login) {
            long now = nanoTime.getAsLong();
            sweep(now);
            logins.put(changed.token(), new Login(login.user().intern(), now + ttlNanos));
            if (logins.size() > TOKENS_MAX) {
                logins.remove(logins.keySet().iterator().next());
            }
        } else if (change instanceof AuthChange.UserDelete delete) {
            invalidateUser(delete.user());
        } else if (change instanceof AuthChange.UserPassword password) {
            invalidateUser(password.user());
        } else if (change instanceof AuthChange.Disable) {
            logins.clear();
        }
    }

    @Override
    public synchronized void onReplaced() {
        logins.clear();
    }

    private void invalidateUser(String user) {
        logins.values().removeIf(login -> login.user.equals(user));
    }

    /**
     * Evicts expired tokens. Runs at login, because an abandoned token is never looked up again.
     */
    private void sweep(long now) {
        if (now - sweptNanos >= SWEEP_NANOS) {
            sweptNanos = now;
            logins.values().removeIf(login -> now - login.endNanos > 0);
        }
    }
}
