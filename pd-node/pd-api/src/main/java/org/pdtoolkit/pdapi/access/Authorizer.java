package org.pdtoolkit.pdapi.access;

import io.grpc.Status;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.pdtoolkit.cluster.access.Role;
import org.pdtoolkit.cluster.access.RolePolicy;
import org.pdtoolkit.kv.AuthView;
import org.pdtoolkit.kv.Caller;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.auth.Credentials;
import org.pdtoolkit.net.auth.TokenService;
import org.pdtoolkit.net.errors.KvErrorMapping;
import org.pdtoolkit.net.port.ForwardedChain;
import org.pdtoolkit.net.port.ForwardedChain.Hop;
import org.pdtoolkit.net.port.VerifiedCaller;

/**
 * Identifies the original caller of a request and checks its roles, for {@link RoleInterceptor} and
 * {@link RoleFilter}. Reads only this member's state, so it works without a quorum.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class Authorizer {
    private final TokenService tokens;
    private final Supplier<AuthView> users;
    private volatile RolePolicy policy;

    /**
     * An identified caller.
     *
     * @param failure why the caller could not be identified; it is then denied every endpoint
     */
    record Principal(VerifiedCaller caller, Set<Role> roles, Optional<Status> failure) {
        /** Returns the principal of a caller that has passed the role check of its endpoint. */
        static Principal of(VerifiedCaller caller) {
            Set<Role> roles =
                    Arrays.stream(caller.roles().split(","))
                            .map(Role::named)
                            .collect(Collectors.toSet());
            return new Principal(caller, roles, Optional.empty());
        }

        /**
         * Returns the denial, or empty if the caller has one of the roles.
         *
         * @param action what the caller tried, for the message
         */
        Optional<Status> check(Set<Role> needed, String action) {
            if (failure.isPresent()) {
                return failure;
            }
            if (needed.isEmpty()) {
                return Optional.of(
                        Status.PERMISSION_DENIED.withDescription(
                                "permission denied: " + action + " has no row in the role table"));
            }
            if (roles.stream().anyMatch(role -> role.satisfies(needed))) {
                return Optional.empty();
            }
            boolean anonymous = caller.user().isEmpty() && caller.certificate().isEmpty();
            String text =
                    "permission denied: %s has %s, but %s needs role %s"
                            .formatted(
                                    anonymous ? "a caller without credentials" : name(),
                                    roles.isEmpty() ? "no role" : "role " + names(roles, " and "),
                                    action,
                                    names(needed, " or "));
            Status status = anonymous ? Status.UNAUTHENTICATED : Status.PERMISSION_DENIED;
            return Optional.of(status.withDescription(text));
        }

        /** Returns the caller as it would be written in the configuration. */
        private String name() {
            List<String> names = new ArrayList<>();
            if (!caller.user().isEmpty()) {
                names.add("user:" + caller.user());
            }
            if (!caller.certificate().isEmpty()) {
                names.add("cert:" + caller.certificate());
            }
            return String.join(" with ", names);
        }
    }

    /**
     * Creates an authorizer.
     *
     * @param tokens verifies tokens and Basic credentials
     * @param users supplies the locally applied etcd users
     */
    public Authorizer(RolePolicy policy, TokenService tokens, Supplier<AuthView> users) {
        this.policy = policy;
        this.tokens = tokens;
        this.users = users;
    }

    /** Replaces the policy for all later requests. Open streams are not checked again. */
    public void setPolicy(RolePolicy next) {
        policy = next;
    }

    RolePolicy policy() {
        return policy;
    }

    /**
     * Identifies a caller. The future is already complete unless a password must be verified or a
     * login applied first, and it never fails.
     *
     * <p>The caller is the last hop that is not a trusted forwarder. While roles are off there is
     * no list of forwarders, so the result is only a claim for the audit log.
     */
    CompletableFuture<Principal> identify(
            RolePolicy grants, ForwardedChain chain, Optional<String> credentials) {
        List<Hop> hops = chain.hops();
        Hop connection = hops.getLast();
        String via =
                hops.size() > 1
                        ? (connection.address() + " " + connection.certificate()).strip()
                        : "";
        Hop hop = connection;
        for (int i = hops.size() - 2; i >= 0; i--) {
            if (!grants.enabled() || grants.mayForward(hop.certificate())) {
                hop = hops.get(i);
            } else if (hop.certificate().isEmpty()) {
                // A forwarder without a certificate cannot vouch for its client's certificate.
                hop = new Hop("", hops.get(i).address());
            } else {
                return CompletableFuture.completedFuture(failed(hop, via, untrusted(hop)));
            }
        }
        Hop origin = hop;
        // Ignore a token while etcd's authentication is disabled, as etcd does.
        String token = credentials.orElse("");
        if (token.isEmpty() || (Credentials.basic(token).isEmpty() && !users.get().enabled())) {
            return CompletableFuture.completedFuture(principal(grants, "", origin, via));
        }
        return tokens.awaitLoginApplied(token)
                .thenApply(ready -> principal(grants, user(token), origin, via))
                .exceptionally(failure -> failed(origin, via, rejected(token, failure)));
    }

    /** Rejects a signed token issued before users last changed; its client logs in again. */
    private String user(String token) {
        long revision = users.get().revision();
        Caller caller = tokens.authenticate(token);
        if (caller.authRevision() < revision) {
            throw new KvException(KvError.INVALID_AUTH_TOKEN);
        }
        return caller.user();
    }

    private static Principal principal(RolePolicy grants, String user, Hop origin, String via) {
        Set<Role> roles = grants.rolesOf(user, origin.certificate());
        VerifiedCaller caller =
                new VerifiedCaller(
                        user, origin.certificate(), origin.address(), via, names(roles, ","));
        return new Principal(caller, roles, Optional.empty());
    }

    private static Principal failed(Hop origin, String via, Status failure) {
        VerifiedCaller caller =
                new VerifiedCaller("", origin.certificate(), origin.address(), via, "");
        return new Principal(caller, Set.of(), Optional.of(failure));
    }

    private static Status untrusted(Hop forwarder) {
        return Status.PERMISSION_DENIED.withDescription(
                "permission denied: cert:"
                        + forwarder.certificate()
                        + " forwarded this request, which needs role member or proxy");
    }

    /**
     * Uses etcd's message for a bad token, because etcd's clients log in again when they see it.
     */
    private static Status rejected(String token, Throwable failure) {
        if (KvException.unwrapped(failure) instanceof KvException refused
                && refused.error() == KvError.TOO_MANY_REQUESTS) {
            return KvErrorMapping.of(refused.error()).status();
        }
        return Status.UNAUTHENTICATED.withDescription(
                Credentials.basic(token)
                        .map(login ->
                                "authentication failed for user:"
                                        + Audit.name(login.user())
                                        + ": wrong password, or no such etcd user")
                        .orElseGet(() -> KvErrorMapping.of(KvError.INVALID_AUTH_TOKEN).text()));
    }

    private static String names(Set<Role> roles, String separator) {
        return roles.stream().sorted().map(Role::toString).collect(Collectors.joining(separator));
    }

    /** Returns the HTTP status that corresponds to a gRPC status. */
    static int httpStatus(Status status) {
        return switch (status.getCode()) {
            case OK -> 200;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case RESOURCE_EXHAUSTED -> 429;
            case CANCELLED -> 499;
            case UNAVAILABLE -> 503;
            default -> 500;
        };
    }
}
