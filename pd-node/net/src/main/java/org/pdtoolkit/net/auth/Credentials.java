package org.pdtoolkit.net.auth;

import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Reads the credentials of an etcd user from a request: a token, or HTTP Basic credentials. */
public final class Credentials {
    private static final String BEARER = "Bearer ";
    private static final String BASIC = "Basic ";
    private static final List<Metadata.Key<String>> KEYS =
            List.of(
                    Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                    Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER));

    /** A user name and password. Both are empty if the credentials were malformed. */
    public record Basic(String user, String password) {
        @Override
        public String toString() {
            return user;
        }
    }

    private Credentials() {}

    /** Returns the credentials of a gRPC call, in the form that {@link TokenService} takes. */
    public static Optional<String> of(Metadata metadata) {
        for (Metadata.Key<String> key : KEYS) {
            String value = metadata.get(key);
            if (value != null) {
                return Optional.of(ofHeader(value));
            }
        }
        return Optional.empty();
    }

    /** Returns the credentials in an {@code Authorization} header. */
    public static String ofHeader(String value) {
        return value.startsWith(BEARER) ? value.substring(BEARER.length()) : value;
    }

    /** Copies the credentials of a call to the call that forwards it. */
    public static void copy(Metadata from, Metadata to) {
        for (Metadata.Key<String> key : KEYS) {
            String value = from.get(key);
            if (value != null) {
                to.put(key, value);
            }
        }
    }

    /** Decodes Basic credentials (RFC 7617). Returns empty for a token. */
    public static Optional<Basic> basic(String credentials) {
        if (!credentials.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return Optional.empty();
        }
        String[] parts = decode(credentials.substring(BASIC.length()).strip()).split(":", 2);
        return Optional.of(parts.length == 2 ? new Basic(parts[0], parts[1]) : new Basic("", ""));
    }

    private static String decode(String base64) {
        try {
            return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            return "";
        }
    }
}
