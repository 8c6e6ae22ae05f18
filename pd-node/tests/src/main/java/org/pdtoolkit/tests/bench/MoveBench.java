package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Moves three members of pd-server to pd-node with the script of {@code pdctl migrate plan}. */
@Command(
        name = "move",
        description = {
            "The longest pause in a move from pd-server, and the time until all routes are"
                    + " checked.",
            "  sql     without a commit, with TiKV, TiDB and sysbench",
            "  routes  without the routes of the first and last key, with simulated stores"
        })
final class MoveBench extends Benchmark {
    private enum Row {
        SQL,
        ROUTES
    }

    /** Runs a command with the shell functions that stand in for ssh and systemd. */
    private static final String ON_HOSTS =
            ". \"$0/scripts/lib.sh\"; . \"$0/scripts/bench/hosts.sh\"; ";

    private static final Pattern LEADER = Pattern.compile("\"leader\": *\\{[^}]*\"id\": *[1-9]");

    @CommandLine.Mixin private final SqlCluster.Options sqlOptions = new SqlCluster.Options();

    @Option(
            names = "--pd-server",
            paramLabel = "FILE",
            defaultValue = "${env:PD_SERVER}",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "PD's pd-server (PD_SERVER, or from PATH).")
    private Path pdServer;

    @Option(names = "--only", split = ",", description = "The moves to measure.")
    private List<Row> rows = List.of(Row.values());

    @Option(names = "--regions", description = "Simulated regions.")
    private int regions = 100_000;

    @Option(names = "--sql-regions", description = "Regions in TiKV.")
    private int sqlRegions = 250;

    private volatile Path home;
    private List<String> urls;

    @Override
    void run() throws Exception {
        List<String> sqlPrograms = rows.contains(Row.SQL) ? sqlOptions.programs(this) : List.of();
        Path bin = Files.createDirectories(directory.resolve("bin"));
        Files.createSymbolicLink(
                bin.resolve("pd-server"), Path.of(program(pdServer, "pd-server", "--pd-server")));
        Files.createSymbolicLink(bin.resolve("pd-node"), Path.of(Programs.NODE));
        Files.createSymbolicLink(bin.resolve("pdctl"), Path.of(Programs.PDCTL));
        // The units are no descendants of this JVM.
        Runtime.getRuntime().addShutdownHook(new Thread(this::stopUnits));
        for (Row row : rows) {
            startPd(row);
            if (row == Row.SQL) {
                moveUnderSql(sqlPrograms);
            } else {
                moveUnderStores();
            }
            stopUnits();
        }
    }

    private String onHosts(String script) throws IOException, InterruptedException {
        ProcessBuilder command = Programs.command("bash", "-ec", ON_HOSTS + script, Programs.ROOT);
        command.environment()
                .putAll(
                        Map.of(
                                "dir",
                                home.toString(),
                                "PD_ADDR",
                                String.join(",", urls),
                                "MIGRATE_SSH",
                                "ssh",
                                "PATH",
                                directory.resolve("bin") + ":" + System.getenv("PATH")));
        return Programs.output(command.redirectErrorStream(true));
    }

    private void startPd(Row row) throws IOException, InterruptedException {
        home = directory.resolve(row.name().toLowerCase(Locale.ROOT));
        Files.createDirectories(home.resolve("etc"));
        Files.createDirectories(home.resolve("lib"));
        ClusterSpec spec = ClusterSpec.of(3, home);
        urls = spec.names().stream().map(spec::clientUrl).toList();
        for (String name : spec.names()) {
            String flags =
                    spec.arguments(name).stream()
                            .map(flag -> flag.replaceFirst("--([^=]*)=(.*)", "$1 = \"$2\"\n"))
                            .collect(Collectors.joining());
            Files.writeString(
                    home.resolve(name + ".toml"),
                    flags
                            + "[log]\nlevel = \"warn\"\n[replication]\nmax-replicas = "
                            + (row == Row.SQL ? 1 : 3)
                            + "\n");
            onHosts("systemctl start pd-server@" + name);
        }
        Await.success(
                "three members",
                () -> onHosts("pdctl wait ready --members 3"),
                IOException.class::isInstance);
    }

    private synchronized void stopUnits() {
        try {
            if (home != null) {
                onHosts("stop_units");
                home = null;
            }
        } catch (IOException | InterruptedException e) {
            say("cannot stop the members in %s: %s", home, e);
        }
    }

    private void move(String row) throws IOException, InterruptedException {
        say("moving %d regions", regionCount());
        String log =
                onHosts(
                        """
                        pdctl migrate plan --unit 'pd-server@{name}' -o raw >"$dir/plan.sh"
                        sed -e "s|/var/lib/pd-node|$dir/lib|g" -e "s|/etc/pd-node|$dir/etc|g" \
                            "$dir/plan.sh" >"$dir/migrate.sh"
                        bash "$dir/migrate.sh" move
                        """);
        Files.writeString(home.resolve("migrate.log"), log);
        say("%s", Programs.last("(steps of the pause.*)", log));
        record(
                row + ": seconds until all routes are checked",
                OURS,
                Long.parseLong(Programs.last("could not work for (\\d+) ms", log)) / 1e3);
    }

    private int regionCount() {
        String digits =
                Programs.get(urls.getFirst() + "/pd/api/v1/regions/count").replaceAll("\\D", "");
        return digits.isEmpty() ? 0 : Integer.parseInt(digits);
    }

    private void moveUnderSql(List<String> programs) throws IOException, InterruptedException {
        try (SqlCluster sql = new SqlCluster(programs, home, urls)) {
            int missing = sqlRegions - regionCount();
            if (missing > 0) {
                sql.execute(
                        "create table idle (id int primary key); split table idle between (0)"
                                + " and (1000000000) regions "
                                + Math.max(2, missing));
            }
            Timing.poll(sqlRegions + " regions", () -> regionCount() >= sqlRegions);
            sql.startLoad();
            move("sql");
            sql.awaitCommitIn(5_000);
            record("sql: seconds without a commit", OURS, SqlCluster.longestGap(sql.commits(), 0));
        }
    }

    private void moveUnderStores() throws IOException, InterruptedException {
        List<String> command =
                List.of(
                        Programs.NODE,
                        "stores",
                        "--pd=" + String.join(",", urls),
                        "--stores=4",
                        "--regions=" + regions);
        try (NodeProcess stores = new NodeProcess("stores", home.resolve("stores.log"), command);
                ScheduledExecutorService probe = Executors.newSingleThreadScheduledExecutor()) {
            stores.with(Map.of("PD_NODE_JAVA_OPTS", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1"))
                    .start();
            Timing.poll(regions + " regions", () -> regionCount() >= regions);
            List<Long> routed = new CopyOnWriteArrayList<>();
            AtomicInteger member = new AtomicInteger();
            ScheduledFuture<?> probing =
                    probe.scheduleWithFixedDelay(
                            () -> {
                                // A move loads the regions in key order.
                                String url =
                                        urls.get(member.get() % urls.size())
                                                + "/pd/api/v1/region/key/";
                                if (Stream.of("%00", "%FF")
                                        .allMatch(key ->
                                                LEADER.matcher(Programs.get(url + key, 1_000))
                                                        .find())) {
                                    routed.add(System.currentTimeMillis());
                                } else {
                                    member.incrementAndGet();
                                }
                            },
                            0,
                            50,
                            TimeUnit.MILLISECONDS);
            Timing.poll("routes", () -> routed.size() >= 20);
            move("routes");
            int moved = routed.size();
            Timing.poll("routes after the move", () -> routed.size() >= moved + 20);
            probing.cancel(false);
            record(
                    "routes: seconds without routes",
                    OURS,
                    SqlCluster.longestGap(List.copyOf(routed), 0));
        }
    }
}
