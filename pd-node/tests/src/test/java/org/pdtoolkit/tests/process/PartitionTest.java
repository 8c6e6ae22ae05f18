package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.tests.check.RegisterHistory;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Seeds;

/**
 * Partitions real members with default settings, each in its own network namespace, and checks the
 * clients' histories as the simulation does. Each member has its own clients, so a former leader
 * keeps getting requests.
 */
class PartitionTest {
    /** What happens to the leader. */
    private enum Fault {
        /** Its host disappears without closing a connection, and later boots again. */
        VANISHED,
        /** It reaches the clients but no peer. */
        FULL,
        /** Its packets to the peers are lost. */
        OUTBOUND,
        /** Its peers' packets to it are lost. */
        INBOUND,
        /** It loses one follower, and both still reach the others. */
        BRIDGE
    }

    @TempDir Path directory;

    @Test
    void historiesHoldUnderEachPartition() {
        runOnClientHost(3, 1);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    @Tag("search")
    void historiesHoldUnderManyPartitions(int members) {
        runOnClientHost(members, Seeds.ofLongRun(1, 4).count());
    }

    /** A JVM cannot enter a namespace, so the scenario runs in a process on the last host. */
    private void runOnClientHost(int members, int rounds) {
        try (TestHosts hosts = LostPeerTest.hostsOrSkip(members + 1)) {
            List<String> command =
                    List.of(
                            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-Dtest.packaged=true",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Scenario.class.getName(),
                            hosts.name(),
                            Integer.toString(members),
                            Integer.toString(rounds),
                            directory.toString());
            NodeProcess run =
                    new NodeProcess("clients", directory.resolve("log"), command)
                            .in(hosts.namespace(members));
            run.start();
            try {
                assertEquals(
                        0, run.await(rounds * Fault.values().length * Await.SECONDS), run::output);
                System.out.print(run.output());
            } finally {
                run.stop();
            }
        }
    }

    /** Starts the members and their clients, and injects the faults. */
    static final class Scenario {
        private final TestHosts hosts;
        private final List<Integer> members;
        private final PdEndpoints endpoints;
        private final List<NodeProcess> nodes = new ArrayList<>();
        private final List<TsoClient> timestamps = new ArrayList<>();
        private final List<RegisterClient> registers = new ArrayList<>();
        private final RegisterHistory history = new RegisterHistory();

        private Scenario(TestHosts hosts) {
            this.hosts = hosts;
            members = IntStream.range(0, hosts.count() - 1).boxed().toList();
            endpoints = new PdEndpoints(members.stream().map(host -> url(host, 2379)).toList());
        }

        public static void main(String[] arguments) throws InterruptedException {
            Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
                failure.printStackTrace();
                System.exit(1);
            });
            Scenario scenario =
                    new Scenario(new TestHosts(arguments[0], Integer.parseInt(arguments[1]) + 1));
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> scenario.nodes.forEach(NodeProcess::close)));
            scenario.start(Path.of(arguments[3]));
            for (int round = 0; round < Integer.parseInt(arguments[2]); round++) {
                List<Fault> faults = Arrays.asList(Fault.values());
                Collections.shuffle(faults, new Random(round));
                faults.forEach(scenario::inject);
            }
            scenario.check();
            System.exit(0);
        }

        private static String url(int host, int port) {
            return "http://" + TestHosts.address(host) + ":" + port;
        }

        private void start(Path directory) {
            String cluster =
                    members.stream()
                            .map(host -> "pd" + host + "=" + url(host, 2380))
                            .collect(Collectors.joining(","));
            AtomicInteger values = new AtomicInteger();
            for (int host : members) {
                String name = "pd" + host;
                String url = endpoints.urls().get(host);
                List<String> flags =
                        List.of(
                                "--name=" + name,
                                "--data-dir=" + directory.resolve(name),
                                "--storage=" + (host % 2 == 0 ? "file" : "h2"),
                                "--client-urls=" + url,
                                "--peer-urls=" + url(host, 2380),
                                "--initial-cluster=" + cluster);
                nodes.add(
                        new NodeProcess(name, flags, directory.resolve(name + ".log"))
                                .in(hosts.namespace(host)));
                nodes.get(host).start();
                timestamps.add(new TsoClient(new PdEndpoints(List.of(url)), host).start());
                registers.add(new RegisterClient(endpoints.channel(url), history, values));
            }
            awaitProgress(members, 5);
        }

        private int leader() {
            return endpoints
                    .urls()
                    .indexOf(
                            Await.value("a leader", endpoints::leaderUrl, Optional::isPresent)
                                    .orElseThrow());
        }

        private void inject(Fault fault) {
            int leader = leader();
            List<Integer> others = members.stream().filter(host -> host != leader).toList();
            System.out.println(fault + " at pd" + leader);
            switch (fault) {
                case VANISHED, FULL -> others.forEach(host -> hosts.cut(leader, host));
                case OUTBOUND -> others.forEach(host -> hosts.drop(leader, host));
                case INBOUND -> others.forEach(host -> hosts.drop(host, leader));
                case BRIDGE -> hosts.cut(leader, others.get(0));
            }
            if (fault == Fault.VANISHED) {
                hosts.cut(leader, members.size());
                nodes.get(leader).kill();
            }
            if (fault == Fault.BRIDGE) {
                // Enough work to outlast the election timeouts of the follower.
                awaitProgress(others.subList(1, 2), 80);
            } else {
                awaitProgress(others, 10);
            }
            hosts.mend();
            if (fault == Fault.VANISHED) {
                nodes.get(leader).start();
            }
            awaitProgress(members, 5);
        }

        private void awaitProgress(List<Integer> reachable, int calls) {
            for (int host : reachable) {
                RegisterClient client = registers.get(host);
                int goal = client.swaps() + calls;
                Await.until("writes through pd" + host, () -> client.swaps() >= goal);
            }
            TsoClient.awaitMore(
                    reachable.stream().map(timestamps::get).toList(), calls, Await.LIMIT);
        }

        private void check() throws InterruptedException {
            timestamps.forEach(TsoClient::close);
            for (RegisterClient client : registers) {
                client.stop();
            }
            assertEquals(
                    List.of(),
                    TsoHistory.violations(timestamps.stream().map(TsoClient::history).toList()));
            assertTrue(history.isLinearizable(), "the reads and swaps are not linearizable");
            System.out.printf(
                    "checked %d timestamp responses and %d swaps%n",
                    timestamps.stream().mapToInt(TsoClient::answered).sum(),
                    registers.stream().mapToInt(RegisterClient::swaps).sum());
        }
    }
}
