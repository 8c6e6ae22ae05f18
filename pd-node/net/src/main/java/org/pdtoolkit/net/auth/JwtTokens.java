package org.pdtoolkit.net.auth;

import io.jsonwebtoken.Claims;
import io.jsonwebtoken.Identifiable;
import io.jsonwebtoken.JwtException;
import io.jsonwebtoken.JwtParser;
import io.jsonwebtoken.JwtParserBuilder;
import io.jsonwebtoken.Jwts;
import io.jsonwebtoken.security.MacAlgorithm;
import io.jsonwebtoken.security.SecureDigestAlgorithm;
import io.jsonwebtoken.security.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.AuthChange;
import org.pdtoolkit.kv.AuthControl;
import org.pdtoolkit.kv.Caller;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.units.PemFile;

/**
 * Issues and verifies JSON Web Tokens with etcd's claims: {@code username}, the auth {@code
 * revision} at login, and {@code exp}. Members keep no token state. A change of users or roles
 * makes the revision in existing tokens stale.
 *
 * <p>Thread-safe.
 */
public final class JwtTokens implements TokenService {
    private static final String USER = "username";
    private static final String REVISION = "revision";

    private static final Logger LOG = LogManager.getLogger(JwtTokens.class);

    private final JwtParser parser;

    /** Signs the claims; {@code null} if only a public key is configured. */
    private final Function<Claims, String> signer;

    private final Duration ttl;

    private JwtTokens(JwtParser parser, Function<Claims, String> signer, Duration ttl) {
        this.parser = parser;
        this.signer = signer;
        this.ttl = ttl;
    }

    /**
     * Loads the keys for a signing method.
     *
     * @param method the JWT algorithm, such as RS256: HS, RS, PS or ES followed by 256, 384 or 512,
     *     or EdDSA
     * @param publicKey PEM file; without a private key this member can only verify tokens
     * @param privateKey PEM file, or the shared secret for HS methods
     * @throws IllegalArgumentException if the method or a key file is invalid
     */
    public static JwtTokens open(
            String method, Optional<Path> publicKey, Optional<Path> privateKey, Duration ttl) {
        Identifiable algorithm = Jwts.SIG.get().get(method);
        if (algorithm instanceof MacAlgorithm mac) {
            SecretKey secret = secret(mac, privateKey);
            return new JwtTokens(
                    parser(mac).verifyWith(secret).build(),
                    claims -> sign(claims, secret, mac),
                    ttl);
        }
        if (algorithm instanceof SignatureAlgorithm signature) {
            return open(signature, publicKey, privateKey, ttl);
        }
        throw new IllegalArgumentException(
                "auth: invalid auth options: sign-method "
                        + method
                        + " is not supported; expected HS, RS, PS or ES with 256, 384 or 512,"
                        + " or EdDSA");
    }

    private static JwtTokens open(
            SignatureAlgorithm algorithm,
            Optional<Path> publicKey,
            Optional<Path> privateKey,
            Duration ttl) {
        PublicKey verifying =
                publicKey
                        .map(file -> PemFile.read(file).publicKey())
                        .orElseThrow(() ->
                                new IllegalArgumentException("auth-token: pub-key is missing"));
        JwtParser parser = parser(algorithm).verifyWith(verifying).build();
        if (privateKey.isEmpty()) {
            return new JwtTokens(parser, null, ttl);
        }
        PrivateKey signing = PemFile.read(privateKey.get()).privateKey();
        JwtTokens tokens = new JwtTokens(parser, claims -> sign(claims, signing, algorithm), ttl);
        tokens.requireMatch();
        return tokens;
    }

    private static <K extends Key> String sign(
            Claims claims, K key, SecureDigestAlgorithm<? super K, ?> algorithm) {
        return Jwts.builder().claims(claims).signWith(key, algorithm).compact();
    }

    /**
     * Returns a parser that accepts only this algorithm, so that a token cannot choose a weaker
     * one.
     */
    private static JwtParserBuilder parser(SecureDigestAlgorithm<?, ?> algorithm) {
        return Jwts.parser().sig().clear().add(algorithm).and();
    }

    /**
     * Reads the HMAC secret. etcd accepts any length, but jjwt rejects short keys. HMAC pads a
     * short key with zeros anyway, so padding it here satisfies jjwt and yields the same tokens.
     */
    private static SecretKey secret(MacAlgorithm mac, Optional<Path> file) {
        Path path =
                file.orElseThrow(
                        () -> new IllegalArgumentException("auth-token: priv-key is missing"));
        try {
            byte[] secret = Files.readAllBytes(path);
            if (secret.length == 0) {
                throw new IllegalArgumentException(path + ": the secret is empty");
            }
            int wanted = mac.getKeyBitLength() / Byte.SIZE;
            if (secret.length < wanted) {
                LOG.warn(
                        "the JWT secret has only {} bytes and is easy to guess; use a"
                                + " longer secret in {}",
                        secret.length,
                        path);
            }
            return new SecretKeySpec(
                    Arrays.copyOf(secret, Math.max(wanted, secret.length)),
                    "HmacSHA" + mac.getKeyBitLength());
        } catch (IOException e) {
            throw new IllegalArgumentException(path + ": " + e.getMessage(), e);
        }
    }

    private void requireMatch() {
        try {
            authenticate(issue("", new AuthControl.Changed(0, 0, "")));
        } catch (KvException | JwtException e) {
            throw new IllegalArgumentException("auth-token: pub-key and priv-key do not match", e);
        }
    }

    @Override
    public CompletableFuture<Void> awaitLoginApplied(String token) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Caller authenticate(String token) {
        try {
            Claims claims = parser.parseSignedClaims(token).getPayload();
            String user = claims.get(USER, String.class);
            Number revision = claims.get(REVISION, Number.class);
            if (user != null && revision != null) {
                return new Caller(user, revision.longValue());
            }
        } catch (JwtException | IllegalArgumentException e) {
            // Expired, malformed and wrongly signed tokens all get the same error.
        }
        throw new KvException(KvError.INVALID_AUTH_TOKEN);
    }

    @Override
    public String newPrefix() {
        return "";
    }

    @Override
    public String issue(String user, AuthControl.Changed login) {
        if (signer == null) {
            throw new IllegalStateException("auth: token signing attempted with verify-only key");
        }
        return signer.apply(
                Jwts.claims()
                        .add(USER, user)
                        .add(REVISION, login.authRevision())
                        .expiration(Date.from(Instant.now().plus(ttl)))
                        .build());
    }

    @Override
    public void onChanged(AuthChange change, AuthControl.Changed changed) {}

    @Override
    public void onReplaced() {}
}
