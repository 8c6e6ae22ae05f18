package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** One TiKV and one TiDB under sysbench, and a probe that commits 20 times a second. */
final class SqlCluster implements AutoCloseable {
    /** Runs the servers until its input ends. Arguments: the checkout, and start_sql_cluster's. */
    private static final String SERVERS =
            """
            set -eu
            . "$0/scripts/lib.sh"
            . "$0/scripts/sql-cluster.sh"
            trap stop_sql_cluster EXIT
            start_sql_cluster "$@"
            echo ready
            read -r _
            """;

    /** Prints a counter and the Unix time in milliseconds after each attempt to commit. */
    private static final String PROBE =
            """
            yes 'update probe set k = k + 1;
            select k, floor(1000 * unix_timestamp(sysdate(6))) from probe; do sleep(0.05);' |
            "$@" --force --unbuffered
            """;

    private final Path directory;
    private final Process servers;
    private final List<String> mysql;
    private final List<String> sysbench;
    private final List<Process> clients = new ArrayList<>();

    /** The options that name the programs. */
    static final class Options {
        @Option(
                names = "--tikv",
                paramLabel = "FILE",
                defaultValue = "${env:TIKV_SERVER}",
                showDefaultValue = CommandLine.Help.Visibility.NEVER,
                description = "tikv-server (TIKV_SERVER, or from PATH).")
        private Path tikv;

        @Option(
                names = "--tidb",
                paramLabel = "FILE",
                defaultValue = "${env:TIDB_SERVER}",
                showDefaultValue = CommandLine.Help.Visibility.NEVER,
                description = "tidb-server (TIDB_SERVER, or from PATH).")
        private Path tidb;

        /** Returns both servers, or ends the benchmark with a usage error. */
        List<String> programs(Benchmark benchmark) {
            benchmark.require(missingClients().isEmpty(), "sysbench and mysql must be in PATH");
            return List.of(
                    benchmark.program(tikv, "tikv-server", "--tikv"),
                    benchmark.program(tidb, "tidb-server", "--tidb"));
        }
    }

    /** Starts the servers, and creates the tables. */
    SqlCluster(List<String> programs, Path directory, List<String> pdUrls)
            throws IOException, InterruptedException {
        this.directory = directory;
        int port = Ports.free(4);
        mysql =
                List.of(
                        ("mysql --no-defaults -h 127.0.0.1 -P "
                                        + port
                                        + " -u root --batch --skip-column-names test")
                                .split(" "));
        sysbench =
                List.of(
                        ("sysbench oltp_read_write --mysql-host=127.0.0.1 --mysql-port="
                                        + port
                                        + " --mysql-user=root --mysql-db=test --table-size=1000"
                                        + " --range-size=10 --auto-inc=off --create-secondary=off")
                                .split(" "));
        servers =
                Programs.command(
                                "bash",
                                "-c",
                                SERVERS,
                                Programs.ROOT,
                                programs,
                                directory,
                                String.join(",", pdUrls),
                                port)
                        .redirectInput(ProcessBuilder.Redirect.PIPE)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        if (!"ready".equals(servers.inputReader().readLine())) {
            throw new IOException("TiKV or TiDB did not start");
        }
        Await.success("SQL", () -> execute("select 1"), IOException.class::isInstance);
        Programs.output(sysbench, "prepare");
        execute("create table probe (id int primary key, k int); insert into probe values (1, 0)");
    }

    static List<String> missingClients() {
        return Stream.of("sysbench", "mysql")
                .filter(name -> Programs.find(null, name).isEmpty())
                .toList();
    }

    String execute(String sql) throws IOException, InterruptedException {
        return Programs.output(mysql, "-e", sql);
    }

    /** Starts sysbench, and the probe, because sysbench reports only whole seconds. */
    void startLoad() throws IOException {
        clients.add(
                Programs.command(
                                sysbench,
                                "--threads=2",
                                "--rate=2",
                                "--time=0",
                                "--mysql-ignore-errors=all",
                                "run")
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("sysbench.log").toFile())
                        .start());
        clients.add(
                Programs.command("sh", "-c", PROBE, "sh", mysql)
                        .redirectOutput(directory.resolve("commits").toFile())
                        .redirectError(directory.resolve("probe.log").toFile())
                        .start());
        awaitCommitIn(2_000);
    }

    /** Returns the Unix time of each commit in milliseconds. */
    List<Long> commits() throws IOException {
        if (!clients.stream().allMatch(Process::isAlive)) {
            throw new IOException("sysbench or mysql has exited");
        }
        return commits(Files.readString(directory.resolve("commits")));
    }

    /** Parses the probe's output. After a failed attempt, the counter stays the same. */
    static List<Long> commits(String output) {
        List<Long> times = new ArrayList<>();
        long counter = 0;
        for (MatchResult line :
                Pattern.compile("(?m)^(\\d+)\t(\\d+)\n").matcher(output).results().toList()) {
            if (Long.parseLong(line.group(1)) > counter) {
                counter = Long.parseLong(line.group(1));
                times.add(Long.parseLong(line.group(2)));
            }
        }
        return times;
    }

    /** Waits for a commit that is at least this many milliseconds in the future. */
    void awaitCommitIn(long millis) {
        long after = System.currentTimeMillis() + millis;
        Timing.poll("a commit", () -> commits().stream().anyMatch(time -> time > after));
    }

    /**
     * Returns the seconds of the longest gap between times in milliseconds, from one of them on.
     */
    static double longestGap(List<Long> times, long from) {
        return IntStream.range(1, times.size())
                        .filter(i -> times.get(i - 1) >= from)
                        .mapToLong(i -> times.get(i) - times.get(i - 1))
                        .max()
                        .orElseThrow()
                / 1_000.0;
    }

    @Override
    public void close() throws IOException {
        clients.forEach(client -> Programs.kill(client.toHandle()));
        servers.getOutputStream().close();
        servers.onExit().join();
    }
}
