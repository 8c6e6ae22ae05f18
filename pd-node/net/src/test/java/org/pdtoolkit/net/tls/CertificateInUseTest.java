package org.pdtoolkit.net.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.support.CertificateMistake;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.units.CertificateChains;
import org.pdtoolkit.units.CertificateSummary;
import org.pdtoolkit.units.PemFile;
import org.pdtoolkit.units.TlsFileException;

/** Tests what a real port accepts, records and loads. */
@Tag("slow")
class CertificateInUseTest {
    @TempDir private Path folder;
    private X509Bundle authority;
    private TlsFiles files;
    private CertificateInUse inUse;
    private ClientPort port;

    private void start(CertificateMistake mistake) throws Exception {
        authority = CertificateMistake.authority();
        files =
                mistake.write(folder, authority)
                        .with(
                                new TlsRules(
                                        TlsRules.NONE.protocols(),
                                        List.of(),
                                        Set.of("node", "tikv"),
                                        Set.of(),
                                        Optional.empty()));
        inUse = TlsContexts.guard(files, new OwnCertificate(files, List.of("127.0.0.1"), true));
        port =
                ClientPort.start(
                        List.of(Ports.address()),
                        Optional.of(files),
                        List.of(),
                        call -> CompletableFuture.completedFuture(HttpReply.empty(200)));
    }

    @AfterEach
    void stop() {
        port.close();
    }

    private static CertificateBuilder until(String name, Duration left) {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .notBefore(Instant.now().minus(Duration.ofDays(9)))
                .notAfter(Instant.now().plus(left));
    }

    private static SSLContext client(X509Bundle bundle) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {
                    SingleKeyManager.of(
                            pem(bundle.getCertificatePathPEM()), pem(bundle.getPrivateKeyPEM()))
                },
                InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
                null);
        return context;
    }

    private static PemFile pem(String text) {
        return PemFile.of("test", text.getBytes(StandardCharsets.US_ASCII));
    }

    private boolean serves(SSLContext client) {
        try (Socket socket =
                client.getSocketFactory()
                        .createSocket("127.0.0.1", port.addresses().get(0).getPort())) {
            socket.getOutputStream()
                    .write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().read() == 'H';
        } catch (IOException refused) {
            return false;
        }
    }

    private void replaceFiles(CertificateMistake mistake) throws Exception {
        TlsFiles next = mistake.write(folder, authority);
        Files.write(files.certificate(), Files.readAllBytes(next.certificate()));
        Files.write(files.key(), Files.readAllBytes(next.key()));
    }

    private void trust(X509Bundle... authorities) throws IOException {
        Files.write(
                files.authority().orElseThrow(),
                Stream.of(authorities).map(X509Bundle::getCertificatePEM).toList());
        TlsContexts.reload(List.of(files), false);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"NONE", "EXPIRES_SOON"})
    void aReloadKeepsAWorkingCertificate(CertificateMistake mistake) throws Exception {
        start(CertificateMistake.NONE);
        CertificateSummary working = inUse.summary();
        replaceFiles(mistake);

        assertEquals(1, inUse.restartProblems().size(), inUse.restartProblems()::toString);
        TlsFileException refusal =
                assertThrows(
                        TlsFileException.class, () -> TlsContexts.reload(List.of(files), false));
        assertEquals(inUse.restartProblems().get(0), refusal.getMessage());
        assertEquals(working, inUse.summary());
    }

    @Test
    void changedFilesAreRefusedUntilTheyAreCorrected() throws Exception {
        start(CertificateMistake.NONE);
        CertificateSummary working = inUse.summary();
        replaceFiles(CertificateMistake.NO_CLIENT_AUTH);
        awaitPoll("the refusal", inUse::refusesFiles);
        assertEquals(working, inUse.summary());

        replaceFiles(CertificateMistake.NONE);
        awaitPoll("the new certificate", () -> !inUse.summary().equals(working));
        assertFalse(inUse.refusesFiles());
        assertEquals(List.of(), inUse.restartProblems());
    }

    private void awaitPoll(String what, BooleanSupplier condition) {
        Await.until(
                what,
                () -> {
                    inUse.poll();
                    return condition.getAsBoolean();
                });
    }

    @ParameterizedTest
    @CsvSource({"WRONG_HOST, WRONG_HOST", "EXPIRED, WRONG_HOST"})
    void aCertificateThatIsNoWorseIsLoaded(CertificateMistake before, CertificateMistake after)
            throws Exception {
        start(before);
        assertEquals(before == CertificateMistake.EXPIRED, !inUse.restartProblems().isEmpty());
        CertificateSummary old = inUse.summary();
        replaceFiles(after);
        assertTrue(TlsContexts.reload(List.of(files), false));
        assertNotEquals(old, inUse.summary());
        assertEquals(1, inUse.problems().size());
    }

    @Test
    void aCaVouchesForNobodyOnceItHasExpired() throws Exception {
        start(CertificateMistake.NONE);
        X509Bundle ending =
                until("ending", Duration.ofSeconds(4))
                        .setIsCertificateAuthority(true)
                        .buildSelfSigned();
        SSLContext former = client(until("tikv", Duration.ofDays(9)).buildIssuedBy(ending));
        trust(authority, ending);
        // This leaves a session that the client could resume.
        assertTrue(
                serves(former)
                        || Instant.now()
                                .isAfter(CertificateChains.expiry(ending.getCertificate())));

        Await.until("the refusal", () -> !serves(former));
        Await.until(
                "its record",
                () -> inUse.clients().stream().anyMatch(PresentedCertificates.Client::refused));
        assertEquals("CN=ending", inUse.clients().get(0).certificate().expiringIssuer());
        assertTrue(serves(client(until("tikv", Duration.ofDays(9)).buildIssuedBy(authority))));
        assertEquals(List.of(), inUse.problems());
    }

    @Test
    void aSessionEndsWithTheCertificateOfItsClient() throws Exception {
        start(CertificateMistake.NONE);
        X509Bundle ending = until("tikv", Duration.ofSeconds(4)).buildIssuedBy(authority);
        Instant end = CertificateChains.expiry(ending.getCertificate());
        SSLContext client = client(ending);
        assertTrue(serves(client) || Instant.now().isAfter(end));

        Await.until("the expiry", () -> Instant.now().isAfter(end.plusMillis(1)));

        assertFalse(serves(client));
    }

    @Test
    void aJudgementAgreesWithTheHandshakeAndAKnownClientsRefusalIsListed() throws Exception {
        start(CertificateMistake.NONE);
        X509Bundle other =
                until("other", Duration.ofDays(9))
                        .setIsCertificateAuthority(true)
                        .buildSelfSigned();
        X509Bundle foreign = until("tikv", Duration.ofDays(9)).buildIssuedBy(other);
        assertFalse(serves(client(foreign)));
        assertEquals(List.of(), inUse.clients());

        for (X509Bundle bundle :
                List.of(
                        until("tikv", Duration.ofDays(9)).buildIssuedBy(authority),
                        until("tikv", Duration.ofDays(9))
                                .addExtendedKeyUsageServerAuth()
                                .buildIssuedBy(authority),
                        until("tikv", Duration.ofDays(-1)).buildIssuedBy(authority),
                        until("unlisted", Duration.ofDays(9)).buildIssuedBy(authority),
                        foreign)) {
            Optional<String> refusal = inUse.judge(true).apply(List.of(bundle.getCertificate()));
            assertEquals(refusal.isEmpty(), serves(client(bundle)), refusal::toString);
        }

        Await.until(
                "the refusal",
                () ->
                        inUse.clients().stream()
                                .anyMatch(one ->
                                        one.refused()
                                                && one.certificate().issuer().equals("CN=other")));
        trust(authority, other);
        assertTrue(inUse.clients().stream().noneMatch(PresentedCertificates.Client::refused));
    }

    @Test
    void newFilesHealAPortWhoseOnlyCaHasExpired() throws Exception {
        start(CertificateMistake.EXPIRED);
        X509Bundle expired =
                until("expired", Duration.ofDays(-1))
                        .setIsCertificateAuthority(true)
                        .buildSelfSigned();
        trust(expired);
        assertFalse(serves(client(until("tikv", Duration.ofDays(9)).buildIssuedBy(expired))));
        replaceFiles(CertificateMistake.NONE);
        trust(authority);
        assertTrue(serves(client(until("tikv", Duration.ofDays(9)).buildIssuedBy(authority))));
    }

    @Test
    void strangersAreNotRecorded() throws Exception {
        start(CertificateMistake.NONE);
        Duration past = Duration.ofDays(-1);
        for (X509Bundle stranger :
                List.of(
                        until("tikv", past).buildIssuedBy(CertificateMistake.authority()),
                        until("not allowed", past).buildIssuedBy(authority),
                        until("tikv", Duration.ofDays(1))
                                .setKeyUsage(true, CertificateBuilder.KeyUsage.keyAgreement)
                                .buildIssuedBy(authority))) {
            assertFalse(serves(client(stranger)));
        }
        assertFalse(serves(client(until("node", past).buildIssuedBy(authority))));
        assertTrue(serves(client(until("tikv", Duration.ofDays(5)).buildIssuedBy(authority))));

        Await.value(
                "the two clients",
                () ->
                        inUse.clients().stream()
                                .map(client ->
                                        client.name()
                                                + "@"
                                                + client.address()
                                                + " "
                                                + client.refused())
                                .toList(),
                List.of("node@127.0.0.1 true", "tikv@127.0.0.1 false")::equals);
    }
}
