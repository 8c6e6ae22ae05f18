package org.pdtoolkit.net.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.Security;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.support.KeyType;

/** Tests the provider's installation, and each type of key between members on each provider. */
@Tag("slow")
class NativeCryptoTest {
    @TempDir static Path files;
    private static Map<KeyType, TlsFiles> keys;

    @TempDir Path directory;

    @BeforeAll
    static void issue() throws Exception {
        keys = KeyType.issueAll(files);
    }

    @AfterEach
    void uninstall() {
        Security.removeProvider(NativeCrypto.NAME);
    }

    private void install() {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "needs Linux");
        assertTrue(NativeCrypto.install(List.of(directory.resolve("missing"), directory)));
    }

    @Test
    void takesOverOnlyPublicKeyOperationsAndLeavesNoFile() throws Exception {
        install();

        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(PemFile.read(keys.get(KeyType.P_256).key()).privateKey());
        assertEquals(NativeCrypto.NAME, signature.getProvider().getName());
        assertEquals("SUN", MessageDigest.getInstance("SHA-256").getProvider().getName());
        assertNotEquals(
                NativeCrypto.NAME, Cipher.getInstance("AES/GCM/NoPadding").getProvider().getName());
        try (Stream<Path> left = Files.list(directory)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"secp256k1", "secp224r1"})
    void aCurveThatTheJdkRefusesIsLeftToTheJdk(String curve) throws Exception {
        install();
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC", NativeCrypto.NAME);
        generator.initialize(new ECGenParameterSpec(curve));
        PublicKey key =
                KeyFactory.getInstance("EC")
                        .generatePublic(
                                new X509EncodedKeySpec(
                                        generator.generateKeyPair().getPublic().getEncoded()));

        assertFalse(
                Security.getProvider(NativeCrypto.NAME)
                        .getService("Signature", "SHA256withECDSA")
                        .supportsParameter(key));
    }

    @Test
    void theJdkStaysInUseIfTheLibraryCannotBeUnpacked() {
        assertFalse(NativeCrypto.install(List.of(directory.resolve("missing"))));
        assertNull(Security.getProvider(NativeCrypto.NAME));
    }

    @ParameterizedTest
    @CsvSource({"false, TLSv1.3", "false, TLSv1.2", "true, TLSv1.3", "true, TLSv1.2"})
    void eachTypeOfKeyServesAndCalls(boolean nativeCrypto, String protocol) throws Exception {
        if (nativeCrypto) {
            install();
        }
        for (KeyType type : KeyType.values()) {
            SSLEngine server =
                    TlsContexts.peerPort(keys.get(type)).newEngine(ByteBufAllocator.DEFAULT);
            // The port is part of the key of the session cache, so no session is resumed.
            SSLEngine client =
                    TlsContexts.toPeers(keys.get(type))
                            .newEngine(
                                    ByteBufAllocator.DEFAULT,
                                    "127.0.0.1",
                                    (nativeCrypto ? 10 : 20) + (protocol.endsWith("3") ? 1 : 0));
            client.setEnabledProtocols(new String[] {protocol});

            handshake(client, server);

            assertEquals(protocol, server.getSession().getProtocol(), type.name());
            assertEquals("CN=" + type, server.getSession().getPeerPrincipal().getName());
            assertEquals("CN=" + type, client.getSession().getPeerPrincipal().getName());
        }
    }

    private static void handshake(SSLEngine client, SSLEngine server) throws SSLException {
        ByteBuffer toServer = ByteBuffer.allocate(1 << 16);
        ByteBuffer toClient = ByteBuffer.allocate(1 << 16);
        client.beginHandshake();
        server.beginHandshake();
        for (int turn = 0; turn < 50; turn++) {
            step(client, toClient, toServer);
            step(server, toServer, toClient);
        }
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        switch (engine.getHandshakeStatus()) {
            case NEED_TASK -> engine.getDelegatedTask().run();
            case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
            default -> {
                engine.unwrap(in.flip(), ByteBuffer.allocate(1 << 15));
                in.compact();
            }
        }
    }
}
