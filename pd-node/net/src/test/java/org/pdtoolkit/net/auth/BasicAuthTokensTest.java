package org.pdtoolkit.net.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.kv.AuthView;
import org.pdtoolkit.kv.Caller;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Permission;

class BasicAuthTokensTest {
    private static final String BOB_PW = "Basic Ym9iOnB3";
    private static final String BOB_NO = "Basic Ym9iOm5v";

    /** An auth state with the single user bob. */
    private record Bob(
            String hash, boolean enabled, long revision, List<String> users, List<String> roles)
            implements AuthView {
        @Override
        public Optional<User> user(String name) {
            return Optional.of(new User("bob", hash, roles, false))
                    .filter(user -> users.contains(name));
        }

        @Override
        public Optional<List<Permission>> role(String name) {
            return Optional.empty();
        }

        @Override
        public void requireRoot(Caller caller) {}

        @Override
        public void requireUser(Caller caller) {}
    }

    @Test
    void aVerifiedPasswordNeedsNoMoreBcrypt() {
        PasswordHasher passwords = new PasswordHasher(4);
        AuthView view = new Bob(passwords.hash("pw").join(), false, 7, List.of("bob"), List.of());
        TokenService simple =
                new SimpleTokens(
                        1, () -> 0, view::revision, () -> 0, index -> new CompletableFuture<>());
        BasicAuthTokens tokens = new BasicAuthTokens(simple, () -> view, passwords);
        assertThrows(KvException.class, () -> tokens.authenticate(BOB_PW));
        tokens.awaitLoginApplied(BOB_PW).join();
        tokens.awaitLoginApplied(BOB_NO).join();

        passwords.close();
        assertTrue(tokens.awaitLoginApplied(BOB_NO).isCompletedExceptionally());
        assertThrows(KvException.class, () -> tokens.authenticate(BOB_NO));
        tokens.awaitLoginApplied(BOB_PW).join();
        assertEquals(new Caller("bob", 7), tokens.authenticate(BOB_PW));
    }
}
