package org.pdtoolkit.config;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The parsed {@code auth-token} option: the type of token issued to authenticated users.
 *
 * @param signMethod the JWT signing algorithm, such as RS256, ES256 or EdDSA; empty for simple
 *     tokens
 * @param publicKey the PEM file of the public key
 * @param privateKey the PEM file of the private key; for HMAC, a file with the raw secret
 * @param ttlMillis the lifetime of a JWT
 */
public record AuthToken(
        String signMethod, Optional<Path> publicKey, Optional<Path> privateKey, long ttlMillis) {
    private static final String INVALID = "auth: invalid auth options";
    private static final long TTL_MILLIS = 300_000;

    public boolean signed() {
        return !signMethod.isEmpty();
    }

    /** Parses a value that {@link #parse} has already validated. */
    static AuthToken of(String text) {
        try {
            return parse(text);
        } catch (ConfigValueException e) {
            throw new IllegalStateException("auth-token was not validated", e);
        }
    }

    /**
     * Parses a token type followed by comma-separated options. Ignores unknown options, as etcd
     * does.
     */
    static AuthToken parse(String text) throws ConfigValueException {
        String[] parts = text.split(",", -1);
        Map<String, String> options = new LinkedHashMap<>();
        for (int i = 1; i < parts.length; i++) {
            String[] pair = parts[i].split("=", -1);
            if (pair.length != 2 || options.put(pair[0], pair[1]) != null) {
                throw new ConfigValueException(INVALID + ": \"" + parts[i] + "\"");
            }
        }
        if (parts[0].equals("simple")) {
            return new AuthToken("", Optional.empty(), Optional.empty(), TTL_MILLIS);
        }
        String method = options.getOrDefault("sign-method", "");
        if (!parts[0].equals("jwt") || method.isEmpty()) {
            throw new ConfigValueException(
                    INVALID + ": expected simple, or jwt,sign-method=..., got \"" + text + "\"");
        }
        String ttl = options.get("ttl");
        return new AuthToken(
                method,
                file(options.get("pub-key")),
                file(options.get("priv-key")),
                ttl == null ? TTL_MILLIS : ConfigDuration.parseMillis(ttl));
    }

    private static Optional<Path> file(String name) throws ConfigValueException {
        return name == null ? Optional.empty() : Optional.of(ConfigType.parsePath(name));
    }
}
