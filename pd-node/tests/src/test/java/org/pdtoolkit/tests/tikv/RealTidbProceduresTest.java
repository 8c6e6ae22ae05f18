package org.pdtoolkit.tests.tikv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pdtoolkit.tests.process.HeldRegions;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.Pdctl;
import org.pdtoolkit.tests.process.PreviousRelease;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;

/**
 * Runs an administrator's procedures on members from the launchers, under mutual TLS and SQL bank
 * transfers. Needs what {@link RealTidbTest} needs. Logs stay in {@code target/real-procedures-*}.
 */
@Tag("long")
@Tag("real")
class RealTidbProceduresTest {
    private static final Path THIS_BUILD = Path.of("../..").toAbsolutePath().normalize();
    private static final int SIZE = 3;
    private static final int REGIONS = 500;

    private final String tidbBinary = System.getenv().getOrDefault("TIDB_SERVER", "");
    private final String tikvBinary = System.getenv().getOrDefault("TIKV_SERVER", "");
    private final Deque<AutoCloseable> processes = new ArrayDeque<>();

    /** The members by number. Those from {@link #SIZE} on replace the initial ones. */
    private final TreeMap<Integer, NodeProcess> members = new TreeMap<>();

    private final int ports = Ports.free(4 * SIZE);
    private Path directory;
    private TikvProcess tikv;
    private TidbProcess tidb;
    private SqlBank bank;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable process : processes) {
            process.close();
        }
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void theTotalHoldsAndDdlAndGcWorkAfterwards() throws Exception {
        assumeFalse(
                tidbBinary.isEmpty() || tikvBinary.isEmpty(),
                "set TIDB_SERVER and TIKV_SERVER to the programs' paths");
        Path previous = PreviousRelease.checkout();
        bootstrap(previous);

        restartInTurn(THIS_BUILD);
        check("upgrade");
        restartInTurn(previous);
        check("rollback");
        restartInTurn(THIS_BUILD);
        replaceAll();
        check("replacement");
        damageAndRepairTheLeader();
        check("damage");
        assertEquals(List.of(), bank.failures(), "a quorum has served all the time");
        restartAllWhileClientsStart();
        check("restart");

        String safePoint = "service-gc-safepoint --jq .gc_safe_point";
        long before = Long.parseLong(pdctl(safePoint));
        Await.until("GC", Duration.ofMinutes(10), () -> Long.parseLong(pdctl(safePoint)) > before);
        check("gc");
    }

    private void bootstrap(Path release) throws IOException {
        directory =
                Files.createTempDirectory(Path.of("target").toAbsolutePath(), "real-procedures-");
        tool(
                "certs",
                "init",
                tls(""),
                "--member=pd=127.0.0.1",
                "--member=tikv=127.0.0.1",
                "--member=tidb=127.0.0.1",
                "--client=admin");
        String initial =
                IntStream.range(0, SIZE)
                        .mapToObj(n -> "pd" + n + "=" + url(2 * n + 1))
                        .collect(Collectors.joining(","));
        for (int n = 0; n < SIZE; n++) {
            configure(n, "initial-cluster", initial);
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

    private void check(String procedure) {
        tidb.sql("alter table test.ledger add column after_" + procedure + " int");
        bank.check();
        tikv.check();
        System.out.println(
                Instant.now()
                        + " "
                        + procedure
                        + ": "
                        + bank.acknowledged()
                        + " transfers, "
                        + bank.failures().size()
                        + " failed");
    }

    private void restartInTurn(Path release) {
        for (int n : List.copyOf(members.keySet())) {
            assertEquals(0, members.get(n).stop());
            start(n, release);
            awaitMembers();
        }
    }

    private void replaceAll() throws IOException {
        for (int old = 0; old < SIZE; old++) {
            configure(old + SIZE, "join", String.join(",", urls()));
            start(old + SIZE, THIS_BUILD);
            awaitMembers();
            pdctl("member delete name pd" + old + " --yes");
            members.remove(old).kill();
            awaitMembers();
        }
    }

    private void damageAndRepairTheLeader() throws IOException {
        int n = members.firstKey();
        pdctl("member leader transfer pd" + n);
        try (Stream<Path> files = Files.list(data(n).resolve("log"))) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Await.until("the damage", () -> attempt("doctor").out().contains("storage repair"));
        check("damage_while_running");

        members.get(n).stop();
        tool("storage", "repair", data(n).toString(), "--config", data(n) + ".toml");
        start(n, THIS_BUILD);
        awaitMembers();
    }

    /** The held files make the load take as long as that of millions of regions. */
    private void restartAllWhileClientsStart() throws IOException {
        tidb.sql(
                "create table test.wide (id int primary key);"
                        + " split table test.wide between (0) and (1000000) regions "
                        + REGIONS);
        String many = "region --jq '.count > " + REGIONS + "'";
        Await.until("the splits", () -> pdctl(many).equals("true"));
        List<Path> directories = members.keySet().stream().map(this::data).toList();
        directories.forEach(HeldRegions::awaitFiles);
        members.values().forEach(NodeProcess::kill);
        own(new HeldRegions(directories));

        members.values().forEach(NodeProcess::start);
        TikvProcess newTikv = startTikv("tikv2");
        TidbProcess newTidb = startTidb("tidb2");

        newTidb.awaitReady();
        awaitMembers();
        Await.until("both stores", () -> pdctl("store --jq .count").equals("2"));
        Await.until("all regions", () -> pdctl(many).equals("true"));
        assertEquals("0", newTidb.value("select count(*) from test.wide"));
        newTikv.check();
    }

    private void configure(int n, String bootstrapKey, String value) throws IOException {
        String toml =
                """
                name = "pd%d"
                data-dir = "%s"
                client-urls = "%s"
                peer-urls = "%s"
                %s = "%s"
                """
                        .formatted(n, data(n), url(2 * n), url(2 * n + 1), bootstrapKey, value);
        Files.writeString(
                Path.of(data(n) + ".toml"),
                toml + security("pd", "cacert-path", "cert-path", "key-path"));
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

    private TikvProcess startTikv(String name) {
        TikvProcess store = own(new TikvProcess(tikvBinary, directory.resolve(name), urls()));
        store.start(security("tikv", "ca-path", "cert-path", "key-path"));
        return store;
    }

    private TidbProcess startTidb(String name) throws IOException {
        String settings = security("tidb", "cluster-ssl-ca", "cluster-ssl-cert", "cluster-ssl-key");
        return own(new TidbProcess(tidbBinary, directory.resolve(name), urls(), settings));
    }

    private void start(int n, Path release) {
        members.put(n, launch("pd" + n, release, "--config", data(n) + ".toml"));
    }

    private void tool(String... arguments) {
        NodeProcess tool = launch(arguments[0], THIS_BUILD, arguments);
        assertEquals(0, tool.await(Await.SECONDS), tool::output);
    }

    private NodeProcess launch(String name, Path release, String... arguments) {
        List<String> command =
                Stream.concat(Stream.of(release + "/scripts/pd-node"), Stream.of(arguments))
                        .toList();
        NodeProcess node = own(new NodeProcess(name, directory.resolve(name + ".log"), command));
        node.with(Map.of("PD_NODE_HEAP", "512MiB")).start();
        return node;
    }

    private void awaitMembers() {
        pdctl("wait ready --caught-up --members " + members.size());
    }

    private Pdctl.Output attempt(String line) {
        return Pdctl.inProcess(
                Map.of(
                        "PD_ADDR",
                        String.join(",", urls()),
                        "CA_PATH",
                        tls("ca.pem"),
                        "CERT_PATH",
                        tls("admin.pem"),
                        "KEY_PATH",
                        tls("admin-key.pem")),
                line);
    }

    private String pdctl(String line) {
        Pdctl.Output output = attempt(line);
        assertEquals(0, output.exitCode(), line + ": " + output);
        return output.out().strip();
    }

    private List<String> urls() {
        return members.keySet().stream().map(n -> url(2 * n)).toList();
    }

    private String url(int offset) {
        return "https://127.0.0.1:" + (ports + offset);
    }

    private Path data(int n) {
        return directory.resolve("pd" + n);
    }

    private String tls(String file) {
        return directory.resolve("tls").resolve(file).toString();
    }

    private <T extends AutoCloseable> T own(T process) {
        processes.push(process);
        return process;
    }
}
