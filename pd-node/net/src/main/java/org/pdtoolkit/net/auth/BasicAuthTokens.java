package org.pdtoolkit.net.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.pdtoolkit.kv.AuthChange;
import org.pdtoolkit.kv.AuthControl;
import org.pdtoolkit.kv.AuthView;
import org.pdtoolkit.kv.Caller;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;

/**
 * Accepts HTTP Basic credentials wherever a token is accepted, and delegates real tokens.
 *
 * <p>{@link #awaitLoginApplied} runs bcrypt once per user and password, and caches a salted digest
 * of the password together with the stored hash that it matched. {@link #authenticate} compares
 * with the user's current hash, so a changed password or a deleted user takes effect as soon as
 * this member applies the change. Only local state is read, so no quorum is needed.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class BasicAuthTokens implements TokenService {
    private static final int SALT_BYTES = 32;

    private final TokenService tokens;
    private final Supplier<AuthView> users;
    private final PasswordHasher passwords;
    private final byte[] salt = new byte[SALT_BYTES];

    /** The digest of each user's last verified password and stored hash. */
    private final Map<String, String> verified = new ConcurrentHashMap<>();

    /**
     * Creates the service.
     *
     * @param users supplies the locally applied users
     */
    public BasicAuthTokens(
            TokenService tokens, Supplier<AuthView> users, PasswordHasher passwords) {
        this.tokens = tokens;
        this.users = users;
        this.passwords = passwords;
        new SecureRandom().nextBytes(salt);
    }

    /** Fails with TOO_MANY_REQUESTS if too many passwords are waiting for bcrypt. */
    @Override
    public CompletableFuture<Void> awaitLoginApplied(String token) {
        return Credentials.basic(token)
                .map(this::verify)
                .orElseGet(() -> tokens.awaitLoginApplied(token));
    }

    private CompletableFuture<Void> verify(Credentials.Basic login) {
        String hash = storedHash(users.get(), login);
        String digest = digest(login, hash);
        if (digest.equals(verified.get(login.user()))) {
            return CompletableFuture.completedFuture(null);
        }
        return passwords
                .verify(login.password(), hash)
                .thenAccept(right -> {
                    if (right) {
                        verified.put(login.user(), digest);
                    }
                });
    }

    /** Throws AUTH_FAILED for Basic credentials that are wrong or have not been verified. */
    @Override
    public Caller authenticate(String token) {
        Optional<Credentials.Basic> basic = Credentials.basic(token);
        if (basic.isEmpty()) {
            return tokens.authenticate(token);
        }
        Credentials.Basic login = basic.get();
        AuthView view = users.get();
        if (!digest(login, storedHash(view, login)).equals(verified.get(login.user()))) {
            throw new KvException(KvError.AUTH_FAILED);
        }
        return new Caller(login.user(), view.revision());
    }

    private static String storedHash(AuthView view, Credentials.Basic login) {
        return view.user(login.user()).map(AuthView.User::passwordHash).orElse("");
    }

    /** The secret salt keeps the time taken to compare two digests from revealing anything. */
    private String digest(Credentials.Basic login, String hash) {
        try {
            MessageDigest sha = MessageDigest.getInstance("SHA-256");
            sha.update(salt);
            String text = hash.length() + ":" + hash + login.password();
            return HexFormat.of().formatHex(sha.digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("the JDK does not provide SHA-256", e);
        }
    }

    @Override
    public String newPrefix() {
        return tokens.newPrefix();
    }

    @Override
    public String issue(String user, AuthControl.Changed login) {
        return tokens.issue(user, login);
    }

    @Override
    public void onChanged(AuthChange change, AuthControl.Changed changed) {
        if (change instanceof AuthChange.UserDelete delete) {
            verified.remove(delete.user());
        }
        tokens.onChanged(change, changed);
    }

    @Override
    public void onReplaced() {
        tokens.onReplaced();
    }
}
