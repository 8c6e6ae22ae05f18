package org.pdtoolkit.net.tls;

import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.ByteBufAllocator;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Security;
import java.security.Signature;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.KeyAgreementSpi;
import javax.crypto.SecretKey;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.support.KeyType;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.units.PemFile;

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
        assertTrue(
                NativeCrypto.install(
                        List.of(directory.resolve("missing"), directory), keys.get(KeyType.P_256)));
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
        assertFalse(
                NativeCrypto.install(
                        List.of(directory.resolve("missing")), keys.get(KeyType.P_256)));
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

            TrialHandshake.complete(client, server);

            assertEquals(protocol, server.getSession().getProtocol(), type.name());
            assertEquals("CN=" + type, server.getSession().getPeerPrincipal().getName());
            assertEquals("CN=" + type, client.getSession().getPeerPrincipal().getName());
        }
    }

    @ParameterizedTest
    @EnumSource(KeyType.class)
    void theTrialPassesWithEachTypeOfKey(KeyType type) {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "needs Linux");
        assertTrue(NativeCrypto.install(List.of(directory), keys.get(type)));
        if (Runtime.version().feature() <= 25) {
            assertTrue(offers("KeyAgreement", "ECDH"));
        }
    }

    private static boolean offers(String type, String algorithm) {
        return Security.getProvider(NativeCrypto.NAME).getService(type, algorithm) != null;
    }

    /** Accepts the keys and then refuses the JDK's call, as the native ECDH does on Java 27. */
    private static final class RefusingAgreement extends KeyAgreementSpi {
        @Override
        protected void engineInit(Key key, SecureRandom random) {}

        @Override
        protected void engineInit(Key key, AlgorithmParameterSpec spec, SecureRandom random) {}

        @Override
        protected Key engineDoPhase(Key key, boolean last) {
            return null;
        }

        @Override
        protected byte[] engineGenerateSecret() {
            throw new IllegalStateException("refused");
        }

        @Override
        protected int engineGenerateSecret(byte[] secret, int offset) {
            throw new IllegalStateException("refused");
        }

        @Override
        protected SecretKey engineGenerateSecret(String algorithm) throws NoSuchAlgorithmException {
            throw new NoSuchAlgorithmException(algorithm);
        }
    }

    @Test
    void aServiceThatFailsIsNeverOfferedToOtherThreads() throws Exception {
        List<Boolean> seenByOthers = new ArrayList<>();
        Provider failing =
                new Provider("Failing", "1", "the JDK's services, but no working ECDH") {
                    private static final long serialVersionUID = 1L;

                    @Override
                    public Service getService(String type, String name) {
                        if (!type.equals("KeyAgreement")) {
                            return Security.getProviders(type + "." + name)[0].getService(
                                    type, name);
                        }
                        return new Service(this, type, name, "RefusingAgreement", null, null) {
                            @Override
                            public Object newInstance(Object parameter) {
                                seenByOthers.add(
                                        CompletableFuture.supplyAsync(() -> offers(type, name))
                                                .join());
                                return new RefusingAgreement();
                            }
                        };
                    }
                };

        NativeCrypto.offer(failing, keys.get(KeyType.P_256));

        assertEquals(List.of(false), seenByOthers.stream().distinct().toList());
        assertTrue(offers("Signature", "SHA256withECDSA"));
        assertFalse(offers("KeyAgreement", "ECDH"));
        new TrialHandshake(keys.get(KeyType.P_256)).run(true);
    }

    @Test
    void theLibraryHasNoNameThatSigkillCouldLeaveBehind() throws Exception {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "needs Linux");
        try (WatchService watcher = directory.getFileSystem().newWatchService()) {
            directory.register(watcher, ENTRY_DELETE, ENTRY_MODIFY);
            install();
            WatchKey events = watcher.poll(Await.SECONDS, TimeUnit.SECONDS);
            assertEquals(
                    ENTRY_DELETE, events.pollEvents().get(0).kind(), "unlinked before a write");
        }
    }

    @ParameterizedTest
    @CsvSource({
        // TiKV's gRPC library offers only P-256.
        "false, P-256",
        "true, P-256",
        // Go offers these, and sends a key for the first.
        "true, X25519:P-256:P-384:P-521",
        "true, P-384",
        "true, P-521"
    })
    void clientsOfAnotherLibraryConnectWithTheirGroups(boolean nativeCrypto, String groups)
            throws Exception {
        if (nativeCrypto) {
            install();
        }
        TlsFiles own = keys.get(KeyType.RSA);
        try (ServerSocket port =
                TlsContexts.jdkClient(own)
                        .getServerSocketFactory()
                        .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port.setSoTimeout(Await.MILLIS);
            for (String protocol : List.of("-tls1_3", "-tls1_2")) {
                Process client =
                        new ProcessBuilder(
                                        "openssl",
                                        "s_client",
                                        "-quiet",
                                        protocol,
                                        "-groups",
                                        groups,
                                        "-connect",
                                        "127.0.0.1:" + port.getLocalPort())
                                .redirectError(Redirect.DISCARD)
                                .start();
                try {
                    try (Socket socket = port.accept()) {
                        socket.setSoTimeout(Await.MILLIS);
                        socket.getOutputStream().write('!');
                    }
                    assertEquals('!', client.getInputStream().read(), protocol);
                } finally {
                    client.destroy();
                }
            }
        }
    }
}
