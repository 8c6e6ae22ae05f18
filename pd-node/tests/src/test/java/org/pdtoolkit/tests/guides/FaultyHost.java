package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.process.HostFaultWeaver;
import org.pdtoolkit.tests.process.HostFaults;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.Pdctl;
import org.pdtoolkit.tests.support.TestHttp;

/**
 * A {@link GuideHost} with three members, with or without mutual TLS, and the means to seed faults
 * in them. Runs pdctl inside the test's JVM.
 */
final class FaultyHost implements AutoCloseable {
    static final ObjectMapper JSON = new ObjectMapper();
    static final Duration YEAR = Duration.ofDays(365);
    static final int QUOTA_BYTES = 4 << 20;

    private final GuideHost host;
    private final Path directory;
    private final String scheme;
    private final X509Bundle authority;
    private final Map<String, String> environment = new HashMap<>();

    private final TestHttp http;

    FaultyHost(Path directory, boolean tls) throws Exception {
        this.directory = directory;
        host = new GuideHost(directory);
        scheme = tls ? "https" : "http";
        authority =
                new CertificateBuilder()
                        .ecp256()
                        .subject("CN=ca")
                        .setIsCertificateAuthority(true)
                        .notAfter(Instant.now().plus(YEAR))
                        .buildSelfSigned();
        environment.put("HOME", directory.resolve("home").toString());
        environment.put("PD_ADDR", String.join(",", url(1), url(2), url(3)));
        if (tls) {
            host.write("/etc/pd-node/ca.crt", authority.getCertificatePEM());
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    issue("admin", YEAR).toKeyManagerFactory().getKeyManagers(),
                    new TrustManager[] {authority.toTrustManager()},
                    null);
            http = TestHttp.tls(context);
            environment.put("CA_PATH", host.local("/etc/pd-node/ca.crt"));
            environment.put("CERT_PATH", host.local("/etc/pd-node/admin.crt"));
            environment.put("KEY_PATH", host.local("/etc/pd-node/admin.key"));
        } else {
            http = TestHttp.plain();
        }

        installPrograms();
    }

    /** Installs a pd-node with {@link HostFaults}, and a chronyc that corrects all clocks. */
    private void installPrograms() throws IOException {
        List<String> plain = NodeProcess.command(List.of());
        List<String> words = new ArrayList<>(plain.subList(0, plain.indexOf("-cp")));
        words.removeIf(word -> word.startsWith("-XX:SharedArchiveFile"));
        words.addAll(HostFaultWeaver.flags());
        host.install(
                "pd-node",
                """
                #!/usr/bin/env bash
                [[ $* =~ (pd[0-9])\\.toml ]] && files=$GUIDE_HOST/run/${BASH_REMATCH[1]}
                exec '%s' "-D%s=${files:-}.clock" "-D%s=${files:-}.disk" \
                  "-D%s=${files:-}.faults" %s "$@"
                """
                        .formatted(
                                String.join("' '", words),
                                HostFaults.CLOCK_FILE,
                                HostFaults.DISK_FILE,
                                HostFaults.FAULTS_FILE,
                                plain.getLast()));
        // The members poll the files every 10 ms.
        host.install(
                "chronyc", "#!/usr/bin/env bash\nrm -f \"$GUIDE_HOST\"/run/*.clock\nsleep 0.2\n");
    }

    GuideHost host() {
        return host;
    }

    boolean tls() {
        return scheme.equals("https");
    }

    /** Returns the client URL of a member, numbered from 1. */
    String url(int member) {
        return host.local(scheme + "://10.0.1.1" + member + ":2379");
    }

    /** Returns the lines of TOML that all members share; NAME stands for the member's name. */
    String settings() {
        String common = GuideHost.TIMING + "quota-backend-bytes = " + QUOTA_BYTES + "\n";
        // Without this, early compaction would undo fillQuota.
        common += "auto-compaction-retention = \"0\"\n";
        return !tls()
                ? common
                : common
                        + """
                        [security]
                        cacert-path = "/etc/pd-node/ca.crt"
                        cert-path = "/etc/pd-node/NAME.crt"
                        key-path = "/etc/pd-node/NAME.key"
                        """;
    }

    /** Starts three members, and waits until all are healthy and one leads. */
    void startMembers() throws Exception {
        for (int member = 1; tls() && member <= 4; member++) {
            issue("pd" + member, YEAR);
        }
        host.configure(scheme, settings());
        host.run("printf 'pd-node@pd%s\\n' 1 2 3 | xargs -P 3 -n 1 systemctl start");
        pdctl("wait ready --members 3 --wait 4m");
    }

    /** Starts four stores in the zones z1, z2, z3 and z1, with six regions. */
    void startStores() {
        List<String> flags =
                new ArrayList<>(
                        List.of(
                                "--stores=4",
                                "--zones=3",
                                "--regions=6",
                                "--region-mib=1",
                                "--write-mib=0",
                                "--pd=" + environment.get("PD_ADDR")));
        if (tls()) {
            flags.addAll(
                    List.of(
                            "--cacert=/etc/pd-node/ca.crt",
                            "--cert=/etc/pd-node/admin.crt",
                            "--key=/etc/pd-node/admin.key"));
        }
        host.startStores(flags.toArray(String[]::new));
    }

    /** Writes a new certificate and key, valid for the addresses of all members. */
    X509Bundle issue(String name, Duration validity) throws Exception {
        CertificateBuilder builder =
                new CertificateBuilder()
                        .ecp256()
                        .subject("CN=" + name)
                        .notAfter(Instant.now().plus(validity))
                        .addSanIpAddress("127.0.0.1");
        for (int member = 1; member <= 4; member++) {
            builder.addSanIpAddress(host.local("10.0.1.1" + member));
        }
        X509Bundle bundle = builder.buildIssuedBy(authority);
        replace(host.path("/etc/pd-node/" + name + ".key"), bundle.getPrivateKeyPEM());
        replace(host.path("/etc/pd-node/" + name + ".crt"), bundle.getCertificatePEM());
        return bundle;
    }

    /** Replaces a file atomically, because a member polls it. */
    private void replace(Path file, String content) throws IOException {
        Path fresh = Files.writeString(directory.resolve("fresh"), content);
        Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rw-------"));
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    }

    void shiftClock(String member, Duration offset) throws IOException {
        replace(directory.resolve("run/" + member + ".clock"), Long.toString(offset.toMillis()));
    }

    /** Sets the free space on a member's disk; 0 ends the fault. */
    void setFreeBytes(String member, long bytes) throws IOException {
        replace(directory.resolve("run/" + member + ".disk"), Long.toString(bytes));
    }

    /** Gives a member exactly these faults. */
    void setFaults(String member, HostFaults.Fault... faults) throws IOException {
        replace(directory.resolve("run/" + member + ".faults"), List.of(faults).toString());
    }

    /** Returns the files of a certificate that {@link #issue} has written. */
    TlsFiles files(String name) {
        return new TlsFiles(
                host.path("/etc/pd-node/" + name + ".crt"),
                host.path("/etc/pd-node/" + name + ".key"),
                Optional.of(host.path("/etc/pd-node/ca.crt")));
    }

    /** Starts a fourth member, which has been added as a learner. */
    void startFourthMember() {
        String peers =
                Stream.of(1, 2, 3, 4)
                        .map(n -> "pd" + n + "=" + peerUrl(n))
                        .collect(Collectors.joining(","));
        host.write(
                "/etc/pd-node/pd4.toml",
                """
                name = "pd4"
                data-dir = "/var/lib/pd-node/pd4"
                client-urls = "%s"
                peer-urls = "%s"
                initial-cluster = "%s"
                initial-cluster-state = "existing"
                """
                                .formatted(url(4), peerUrl(4), peers)
                        + settings().replace("NAME", "pd4"));
        host.run("systemctl start pd-node@pd4");
    }

    String peerUrl(int member) {
        return url(member).replace("2379", "2380");
    }

    /** Starts or ends a fault of a simulated store: slow, full or stopped. */
    void setStoreFault(int store, String fault, boolean on) throws IOException {
        Path file = directory.resolve("run/store-" + store + "." + fault);
        if (on) {
            Files.createFile(file);
        } else {
            Files.delete(file);
        }
    }

    /** Runs one line of a pdctl script. */
    Pdctl.Output attempt(String line) {
        return Pdctl.inProcess(environment, line);
    }

    /** Runs one line of a pdctl script, which must succeed, and returns its standard output. */
    String pdctl(String line) {
        Pdctl.Output output = attempt(line);
        assertEquals(0, output.exitCode(), () -> line + "\n" + output);
        return output.out().strip();
    }

    /** Returns the id of a simulated store, numbered from 1. */
    String storeId(int store) {
        return pdctl(
                "store --jq '.stores[].store | select(.address == \"simulated-store-"
                        + store
                        + ":20160\") | .id'");
    }

    String leader() {
        return pdctl("member leader show -o raw --jq .name");
    }

    List<String> followers() {
        String leader = leader();
        return Stream.of("pd1", "pd2", "pd3").filter(name -> !name.equals(leader)).toList();
    }

    /** Sends a request to pd1, for what pdctl has no command. */
    HttpResponse<String> send(String method, String path, String body) {
        return http.send(method, url(1) + path, body);
    }

    /** Like {@link #send}, for a request that must succeed. */
    JsonNode call(String method, String path, String body)
            throws IOException, InterruptedException {
        HttpResponse<String> response = send(method, path, body);
        assertEquals(200, response.statusCode(), () -> path + ": " + response.body());
        return JSON.readTree(response.body());
    }

    /** Puts a key through etcd's API, and returns whether the put was accepted. */
    boolean put(String key, byte[] value) throws IOException, InterruptedException {
        Base64.Encoder base64 = Base64.getEncoder();
        String body =
                "{\"key\":\"%s\",\"value\":\"%s\"}"
                        .formatted(
                                base64.encodeToString(key.getBytes(StandardCharsets.UTF_8)),
                                base64.encodeToString(value));
        return send("POST", "/v3/kv/put", body).statusCode() == 200;
    }

    /** Overwrites one key until its history takes a share of the quota, or a put is refused. */
    void fillQuota(int percent) throws IOException, InterruptedException {
        byte[] value = new byte[QUOTA_BYTES / 20];
        int puts = 0;
        while (puts < percent / 5 && put("filler", value)) {
            puts++;
        }
    }

    @Override
    public void close() throws IOException {
        host.close();
    }
}
