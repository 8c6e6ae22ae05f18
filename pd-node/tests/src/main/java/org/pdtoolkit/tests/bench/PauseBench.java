package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Disturbs three members under TiKV and TiDB, first those of pd-node and then of pd-server. */
@Command(
        name = "pauses",
        description = {
            "The longest time without a commit on TiDB, in seconds. Needs sysbench and mysql.",
            "  kill      kill -9 of the leader",
            "  vanish    the leader's host is lost without a packet; needs nft, ss and unshare",
            "  pause     the leader is paused for 20 s",
            "  transfer  a planned transfer",
            "  restart   kill -9 and restart of all members",
            "  scarce    a process's first term and a later one, beside busy loops"
        })
final class PauseBench extends Comparison {
    private static final String CONFIG =
            "[replication]\nmax-replicas = 1\n[pd-server]\ndashboard-address = \"none\"\n";

    /** pd-server refuses a fourth term within five minutes, until it is restarted. */
    private static final int TRANSFERS_PER_START = 5;

    private enum Row {
        KILL,
        VANISH,
        PAUSE,
        TRANSFER,
        RESTART,
        SCARCE
    }

    private interface Action {
        void run() throws Exception;
    }

    @CommandLine.Mixin private final SqlCluster.Options sqlOptions = new SqlCluster.Options();

    @Option(names = "--rows", split = ",", description = "The rows to measure.")
    private List<Row> rows = List.of(Row.values());

    @Option(names = "--rounds", description = "Kills, and restarts.")
    private int rounds = 3;

    @Option(names = "--transfers", description = "Transfers.")
    private int transfers = 10;

    @Option(names = "--busy-loops", description = "Processes that compete for the CPU in scarce.")
    private int busyLoops = 20;

    private String system;
    private ProcessCluster cluster;
    private SqlCluster sql;
    private NodeProcess leader;

    @Override
    void run() throws Exception {
        List<String> programs = sqlOptions.programs(this);
        for (String each : systems()) {
            system = each;
            try (ProcessCluster members = start(system, 3, CONFIG)) {
                cluster = members;
                Timing.poll("a leader", this::membersAgree);
                try (SqlCluster started =
                        new SqlCluster(
                                programs, cluster.spec().directory(), cluster.clientUrls())) {
                    sql = started;
                    sql.startLoad();
                    measureRows();
                }
            }
        }
    }

    private void measureRows() throws Exception {
        measure("none", () -> Timing.sleep(2_000));
        for (int i = 0; rows.contains(Row.KILL) && i < rounds; i++) {
            measure(
                    "kill",
                    () -> {
                        leader.kill();
                        sql.awaitCommitIn(500);
                        leader.start();
                    });
        }
        // The launcher sets the property only in a network namespace of the run's own.
        if (rows.contains(Row.VANISH) && Boolean.getBoolean("bench.isolated")) {
            measure("vanish", this::loseLeaderHost);
        } else {
            say("skipping the row vanish");
        }
        if (rows.contains(Row.PAUSE)) {
            measure("pause", () -> NodeProcess.pauseAll(List.of(leader), 20_000));
        }
        int restarts = 0;
        for (int i = 0; rows.contains(Row.TRANSFER) && i < transfers; i++) {
            if (i % TRANSFERS_PER_START == 0) {
                measure("restart", this::restartAll);
                restarts++;
            }
            measure("transfer", () -> transferTo(next()));
        }
        int more =
                Math.max(
                        rows.contains(Row.RESTART) ? rounds - restarts : 0,
                        rows.contains(Row.SCARCE) ? 1 : 0);
        for (int i = 0; i < more; i++) {
            measure("restart", this::restartAll);
        }
        if (rows.contains(Row.SCARCE)) {
            measureScarce();
        }
    }

    /** Records the longest gap from an action until 1.5 s after the members agree again. */
    private void measure(String row, Action action) throws Exception {
        long from = sql.commits().getLast();
        action.run();
        // Polling members that are still starting would take CPU time from them.
        sql.awaitCommitIn(0);
        Timing.poll("a leader", this::membersAgree);
        sql.awaitCommitIn(1_500);
        record("sql " + row, system, SqlCluster.longestGap(sql.commits(), from));
    }

    /** Returns whether all members name the same leader, and sets the field to it. */
    private boolean membersAgree() {
        List<String> responses =
                cluster.clientUrls().stream()
                        .map(url -> Programs.get(url + "/pd/api/v1/leader"))
                        .toList();
        for (NodeProcess node : cluster.nodes()) {
            if (responses.stream().allMatch(body -> body.contains('"' + node.name() + '"'))) {
                leader = node;
                return true;
            }
        }
        return false;
    }

    /** Drops every packet to and from the leader's sockets, so that no peer learns of its exit. */
    private void loseLeaderHost() throws IOException, InterruptedException {
        leader.pause();
        String ports =
                Programs.output("ss", "-Htanp")
                        .lines()
                        .filter(line -> line.contains("pid=" + leader.pid() + ","))
                        .map(line -> line.split("\\s+")[3].replaceAll(".*:", ""))
                        .distinct()
                        .collect(Collectors.joining(","));
        Programs.output(
                "nft",
                """
                table inet vanish { chain input { type filter hook input priority 0;
                tcp sport { %1$s } drop; tcp dport { %1$s } drop; }; }\
                """
                        .formatted(ports));
        leader.kill();
        sql.awaitCommitIn(500);
        Programs.output("nft", "delete table inet vanish");
        leader.start();
    }

    private void restartAll() {
        cluster.nodes().forEach(node -> ProcessUsage.of(node).destroyForcibly());
        cluster.nodes().forEach(node -> node.await(Await.SECONDS));
        cluster.start();
    }

    private NodeProcess next() {
        return cluster.nodes().get((cluster.nodes().indexOf(leader) + 1) % 3);
    }

    private void transferTo(NodeProcess target) {
        cluster.transferLeader(target.name(), Timing.PATIENCE);
    }

    /** Transfers to a member that has not led since the restart, and back. */
    private void measureScarce() throws Exception {
        NodeProcess former = leader;
        // The row "restart" has a term in a process that has just started; this one has followed.
        Timing.sleep(4_000);
        List<Process> loops = new ArrayList<>();
        for (int i = 0; i < busyLoops; i++) {
            loops.add(Programs.command("sh", "-c", "while :; do :; done").start());
        }
        measure("first", () -> transferTo(next()));
        record("first, from the election to serving", system, secondsToServe());
        measure("later", () -> transferTo(former));
        record("later, from the election to serving", system, secondsToServe());
        loops.forEach(Process::destroyForcibly);
    }

    /** Returns the time from the leader's last campaign until it served, from its log. */
    private double secondsToServe() {
        if (system.equals(OURS)) {
            return Long.parseLong(
                            Programs.last(
                                    "started serving as PD leader.*took=(\\d+)ms", leader.output()))
                    / 1e3;
        }
        return Duration.between(
                                logged("start to campaign PD leader"),
                                logged("PD leader is ready to serve"))
                        .toMillis()
                / 1e3;
    }

    private LocalDateTime logged(String message) {
        return LocalDateTime.parse(
                Programs.last("(?m)^\\[(\\S+ \\S+) .*" + message, leader.output()),
                DateTimeFormatter.ofPattern("yyyy/MM/dd HH:mm:ss.SSS"));
    }
}
