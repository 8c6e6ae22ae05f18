package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509KeyManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;

/**
 * Replaces the CA files and certificates of three members and two clients in any order. After each
 * step, {@code certs}, {@code doctor} and {@code member ok-to-stop} must say what real handshakes
 * do.
 */
@Tag("long")
class GeneratedRotationsTest {
    private static final List<String> MEMBERS = List.of("pd1", "pd2", "pd3");
    private static final List<String> CLIENTS = List.of("tikv1", "tikv2");
    private static final int STEPS = 12;

    @TempDir private Path folder;
    private final Map<Certificate, X509Bundle> issued = new HashMap<>();
    private final Map<String, X509Bundle> onDisk = new HashMap<>();
    private final Map<String, List<X509Bundle>> trusted = new HashMap<>();

    /** Every member always trusts it, so that pdctl can ask. */
    private X509Bundle adminCa;

    private ProcessCluster cluster;

    private static CertificateBuilder valid(String name) {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .addSanIpAddress("127.0.0.1")
                .notAfter(Instant.now().plus(Duration.ofDays(700)));
    }

    private static X509Bundle authority(String name) throws Exception {
        return valid(name).setIsCertificateAuthority(true).buildSelfSigned();
    }

    private TlsFiles files(String name) {
        return new TlsFiles(
                folder.resolve(name + ".pem"),
                folder.resolve(name + ".key"),
                Optional.of(folder.resolve(name + "-ca.pem")));
    }

    private void issue(String name, X509Bundle authority) throws Exception {
        X509Bundle bundle = valid(name).buildIssuedBy(authority);
        issued.put(bundle.getCertificate(), bundle);
        onDisk.put(name, bundle);
        Files.writeString(files(name).certificate(), bundle.getCertificatePEM());
        Files.writeString(files(name).key(), bundle.getPrivateKeyPEM());
    }

    private void trust(String name, List<X509Bundle> authorities) throws IOException {
        trusted.put(name, authorities);
        Files.write(
                files(name).authority().orElseThrow(),
                Stream.concat(authorities.stream(), Stream.of(adminCa))
                        .map(X509Bundle::getCertificatePEM)
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void verdictsAgreeWithHandshakes(long seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        adminCa = authority("admins");
        List<X509Bundle> both = List.of(authority("old"), authority("new"));
        issue("admin", adminCa);
        trust("admin", both);
        for (String name : Stream.concat(MEMBERS.stream(), CLIENTS.stream()).toList()) {
            issue(name, both.get(0));
            trust(name, random.nextBoolean() ? both : both.subList(0, 1));
        }
        ClusterSpec spec =
                ClusterSpec.of(3, folder)
                        .flags(Elections.SLOW)
                        .flags(name -> ProcessCluster.flags(files(name)));
        try (ProcessCluster members = new ProcessCluster(spec, Optional.of(files("admin")))) {
            cluster = members;
            cluster.start();
            Await.until("the members", () -> pdctl("wait ready --members 3").exitCode() == 0);
            assertEquals(
                    MEMBERS.size() + 1, pdctl("certs -o csv --no-headers").out().lines().count());
            for (int step = 0; step <= STEPS; step++) {
                Await.value(
                        "verdicts that agree in step " + step,
                        Duration.ofMillis(300),
                        () -> List.of(truth(), verdicts()),
                        pair -> pair.get(0).equals(pair.get(1)));
                String member = MEMBERS.get(random.nextInt(MEMBERS.size()));
                int which = random.nextInt(2);
                switch (random.nextInt(5)) {
                    case 0 -> trust(member, both.subList(which, which + 1));
                    case 1, 2 -> trust(member, both);
                    case 3 -> issue(member, both.get(which));
                    default -> issue(CLIENTS.get(random.nextInt(CLIENTS.size())), both.get(which));
                }
                // A member looks at its files only once they have been unchanged for a second.
                MEMBERS.forEach(name -> pdctl("member reload " + name));
            }
        }
    }

    /** Returns the statements that real handshakes prove. */
    private Set<String> truth() throws Exception {
        Set<String> facts = new TreeSet<>();
        for (String owner : Stream.concat(MEMBERS.stream(), CLIENTS.stream()).toList()) {
            boolean isMember = MEMBERS.contains(owner);
            X509Bundle inUse =
                    isMember
                            ? issued.get(
                                    handshake(onDisk.get("admin"), cluster.clientUrl(owner))
                                            .orElseThrow())
                            : onDisk.get(owner);
            for (String judge : MEMBERS) {
                if (!judge.equals(owner) && handshake(inUse, cluster.clientUrl(judge)).isEmpty()) {
                    facts.addAll(List.of(judge + " refuses CN=" + owner, "doctor warns"));
                    if (isMember) {
                        facts.addAll(List.of(owner + " must stay", judge + " must stay"));
                    }
                }
            }
            if (isMember
                    && trusted.get(owner).stream()
                            .noneMatch(ca ->
                                    ca.getCertificate()
                                            .getSubjectX500Principal()
                                            .equals(
                                                    onDisk.get(owner)
                                                            .getCertificate()
                                                            .getIssuerX500Principal()))) {
                facts.addAll(List.of(owner + " must stay", "doctor warns"));
            }
        }
        return facts;
    }

    /** Returns the server's certificate, unless it refuses. Under TLS 1.2, it does so at once. */
    private static Optional<Certificate> handshake(X509Bundle client, String url)
            throws GeneralSecurityException, IOException {
        SSLContext context = SSLContext.getInstance("TLSv1.2");
        // The default key manager would withhold a certificate whose CA the server does not name.
        context.init(
                new KeyManager[] {new Insistent(client)},
                InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
                null);
        try (SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket("127.0.0.1", URI.create(url).getPort())) {
            socket.startHandshake();
            return Optional.of(socket.getSession().getPeerCertificates()[0]);
        } catch (IOException refused) {
            return Optional.empty();
        }
    }

    private Set<String> verdicts() {
        List<String> said =
                new ArrayList<>(
                        pdctl(
                                        "certs -o raw --jq '.certificates[] | .subject"
                                                + " as $s | .refused_by[] | . + \""
                                                + " refuses \" + $s'")
                                .out()
                                .lines()
                                .toList());
        if (pdctl("doctor -o raw --jq '.[] | select(.check == \"certificates\") | .verdict'")
                .out()
                .contains("warning")) {
            said.add("doctor warns");
        }
        for (String member : MEMBERS) {
            if (pdctl("member ok-to-stop " + member).exitCode() != 0) {
                said.add(member + " must stay");
            }
        }
        return new TreeSet<>(said);
    }

    private Pdctl.Output pdctl(String line) {
        TlsFiles admin = files("admin");
        return Pdctl.inProcess(
                Map.of(
                        "HOME", folder.toString(),
                        "PD_ADDR", String.join(",", cluster.clientUrls()),
                        "CA_PATH", admin.authority().orElseThrow().toString(),
                        "CERT_PATH", admin.certificate().toString(),
                        "KEY_PATH", admin.key().toString()),
                line);
    }

    private record Insistent(X509Bundle bundle) implements X509KeyManager {
        @Override
        public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return "only";
        }

        @Override
        public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            return null;
        }

        @Override
        public String[] getClientAliases(String type, Principal[] issuers) {
            return new String[] {"only"};
        }

        @Override
        public String[] getServerAliases(String type, Principal[] issuers) {
            return new String[0];
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return bundle.getCertificatePath();
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return bundle.getKeyPair().getPrivate();
        }
    }
}
