package org.pdtoolkit.tests.tikv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.Pdctl;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;

/**
 * Members from the launchers with one TiKV and one TiDB, under mutual TLS and SQL bank transfers.
 * Needs what {@link RealTidbTest} needs.
 */
final class SqlCluster {
    static final Path THIS_BUILD = Path.of("../..").toAbsolutePath().normalize();
    static final int SIZE = 3;

    private final String tidbBinary = System.getenv().getOrDefault("TIDB_SERVER", "");
    private final String tikvBinary = System.getenv().getOrDefault("TIKV_SERVER", "");
    private final Deque<AutoCloseable> processes = new ArrayDeque<>();
    private final NavigableMap<Integer, NodeProcess> members = new TreeMap<>();
    private final int ports;
    private final Path directory;
    private String memberSettings = "";
    private TikvProcess tikv;
    private TidbProcess tidb;
    private SqlBank bank;

    /** Creates a directory in {@code target}, or skips the test if a program is missing. */
    SqlCluster(String directoryPrefix) throws IOException {
        assumeFalse(
                tidbBinary.isEmpty() || tikvBinary.isEmpty(),
                "set TIDB_SERVER and TIKV_SERVER to the programs' paths");
        ports = Ports.free(4 * SIZE);
        directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), directoryPrefix);
    }

    /**
     * Starts all programs, and the transfers. TiDB runs GC as often as it can.
     *
     * @param settings further tables for the members' configuration files
     */
    void bootstrap(Path release, String settings) throws IOException {
        memberSettings = settings;
        tool(
                "certs",
                "init",
                tls("").toString(),
                "--member=pd=127.0.0.1",
                "--member=tikv=127.0.0.1",
                "--member=tidb=127.0.0.1",
                "--client=admin");
        for (int n = 0; n < SIZE; n++) {
            configure(n, "initial-cluster", initialCluster());
            start(n, release);
        }
        awaitMembers();
        tikv = startTikv("tikv");
        Await.until("the store", () -> attempt("store --jq .count").out().strip().equals("1"));
        pdctl("config set max-replicas 1");
        tidb = startTidb("tidb");
        tidb.awaitReady();
        tidb.sql(
                "set global tidb_enable_auto_analyze = off;"
                        + " replace into mysql.tidb values ('tikv_gc_run_interval', '1m0s', '')");
        bank = own(new SqlBank(tidb));
        check("bootstrap");
    }

    /** Checks that DDL works after a procedure, that the transfers go on, and that none is lost. */
    void check(String procedure) {
        tidb.sql("alter table test.ledger add column after_" + procedure + " int");
        bank.check();
        tikv.check();
        System.out.printf(
                "%s %s: %d transfers, %d failed%n",
                Instant.now(), procedure, bank.acknowledged(), bank.failures().size());
    }

    /** Returns the members by number. Those from {@link #SIZE} on replace the initial ones. */
    NavigableMap<Integer, NodeProcess> members() {
        return members;
    }

    TikvProcess tikv() {
        return tikv;
    }

    TidbProcess tidb() {
        return tidb;
    }

    SqlBank bank() {
        return bank;
    }

    void configure(int n, String bootstrapKey, String value) throws IOException {
        String toml =
                """
                name = "pd%d"
                data-dir = "%s"
                client-urls = "%s"
                peer-urls = "%s"
                %s = "%s"
                """
                        .formatted(n, data(n), url(2 * n), peerUrl(n), bootstrapKey, value);
        Files.writeString(
                Path.of(config(n)),
                toml + security("pd", "cacert-path", "cert-path", "key-path") + memberSettings);
    }

    /** Returns a program's TLS settings. Each program has its own names for the three keys. */
    private String security(String owner, String ca, String certificate, String key) {
        return "\n[security]\n%s = '%s'\n%s = '%s'\n%s = '%s'\n"
                .formatted(
                        ca,
                        tls("ca.pem"),
                        certificate,
                        tls(owner + ".pem"),
                        key,
                        tls(owner + "-key.pem"));
    }

    TikvProcess startTikv(String name) {
        TikvProcess store = own(new TikvProcess(tikvBinary, file(name), urls()));
        store.start(security("tikv", "ca-path", "cert-path", "key-path"));
        return store;
    }

    TidbProcess startTidb(String name) throws IOException {
        String settings = security("tidb", "cluster-ssl-ca", "cluster-ssl-cert", "cluster-ssl-key");
        return own(new TidbProcess(tidbBinary, file(name), urls(), settings));
    }

    void start(int n, Path release) {
        members.put(n, launch("pd" + n, release, "--config", config(n)));
    }

    /** Runs an offline command of this build's pd-node, which must succeed. */
    void tool(String... arguments) {
        NodeProcess tool = launch(arguments[0], THIS_BUILD, arguments);
        assertEquals(0, tool.await(Await.SECONDS), tool::output);
    }

    private NodeProcess launch(String name, Path release, String... arguments) {
        List<String> command =
                Stream.concat(Stream.of(release + "/scripts/pd-node"), Stream.of(arguments))
                        .toList();
        NodeProcess node = own(new NodeProcess(name, file(name + ".log"), command));
        node.with(Map.of("PD_NODE_HEAP", "512MiB")).start();
        return node;
    }

    void awaitMembers() {
        pdctl("wait ready --caught-up --members " + members.size());
    }

    Pdctl.Output attempt(String line) {
        return Pdctl.inProcess(
                Map.of(
                        "PD_ADDR",
                        String.join(",", urls()),
                        "CA_PATH",
                        tls("ca.pem").toString(),
                        "CERT_PATH",
                        admin().certificate().toString(),
                        "KEY_PATH",
                        admin().key().toString()),
                line);
    }

    String pdctl(String line) {
        Pdctl.Output output = attempt(line);
        assertEquals(0, output.exitCode(), line + ": " + output);
        return output.out().strip();
    }

    long gcSafePoint() {
        return Long.parseLong(pdctl("service-gc-safepoint --jq .gc_safe_point"));
    }

    TlsFiles admin() {
        return new TlsFiles(tls("admin.pem"), tls("admin-key.pem"), Optional.of(tls("ca.pem")));
    }

    String initialCluster() {
        return IntStream.range(0, SIZE)
                .mapToObj(n -> "pd" + n + "=" + peerUrl(n))
                .collect(Collectors.joining(","));
    }

    List<String> urls() {
        return members.keySet().stream().map(n -> url(2 * n)).toList();
    }

    String peerUrl(int n) {
        return url(2 * n + 1);
    }

    private String url(int offset) {
        return "https://127.0.0.1:" + (ports + offset);
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    Path data(int n) {
        return file("pd" + n);
    }

    String config(int n) {
        return data(n) + ".toml";
    }

    private Path tls(String name) {
        return file("tls").resolve(name);
    }

    /** Closes the process in {@link #stop}, before those that were started earlier. */
    <T extends AutoCloseable> T own(T process) {
        processes.push(process);
        return process;
    }

    void stop() throws Exception {
        for (AutoCloseable process : processes) {
            process.close();
        }
    }
}
