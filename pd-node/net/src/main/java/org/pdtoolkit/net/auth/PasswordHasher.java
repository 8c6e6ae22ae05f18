package org.pdtoolkit.net.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.pdtoolkit.net.work.BackgroundPool;

/**
 * Hashes and verifies passwords with bcrypt. bcrypt is slow by design, so it runs on a dedicated
 * pool with a bounded queue. Futures complete on that pool, or fail with TOO_MANY_REQUESTS if the
 * queue is full.
 *
 * <p>Thread-safe.
 */
public final class PasswordHasher implements AutoCloseable {
    /** Longer passwords are rejected, because bcrypt would ignore the remaining bytes. */
    public static final int PASSWORD_BYTES_MAX = 72;

    private static final int QUEUE_MAX = 256;

    private final int cost;
    private final BackgroundPool threads;

    /** Creates a hasher with the given bcrypt cost factor (log2 of the number of rounds). */
    public PasswordHasher(int cost) {
        this.cost = cost;
        threads = new BackgroundPool("password", BackgroundPool.halfOfProcessors(1), QUEUE_MAX);
    }

    public static boolean isTooLong(String password) {
        return bytes(password).length > PASSWORD_BYTES_MAX;
    }

    /** Hashes a password, which must not be {@linkplain #isTooLong too long}. */
    public CompletableFuture<String> hash(String password) {
        return threads.submit(() -> new String(hashNow(password), StandardCharsets.US_ASCII));
    }

    private byte[] hashNow(String password) {
        return BCrypt.with(BCrypt.Version.VERSION_2A).hash(cost, bytes(password));
    }

    /** Checks whether {@code password} matches {@code hash}. */
    public CompletableFuture<Boolean> verify(String password, String hash) {
        if (hash.isEmpty() || isTooLong(password)) {
            return CompletableFuture.completedFuture(false);
        }
        byte[] expected = hash.getBytes(StandardCharsets.US_ASCII);
        return threads.submit(() -> BCrypt.verifyer().verify(bytes(password), expected).verified);
    }

    /** Returns the pool's executor for other slow login work, such as signing a token. */
    public Executor executor() {
        return threads.executor();
    }

    private static byte[] bytes(String password) {
        return password.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        threads.close();
    }
}
