package org.pdtoolkit.tests.bench;

import static org.pdtoolkit.tests.bench.ProcessUsage.cpu;
import static org.pdtoolkit.tests.bench.ProcessUsage.residentMib;

import io.grpc.Channel;
import io.grpc.StatusException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.tests.bench.report.Statistics;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.TestHttp;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Fills new servers with regions, and loads them in turns with a generator that needs little CPU.
 */
@Command(
        name = "load",
        description = {
            "Requests per second (rate), the server's microseconds per request (cpu), and its MiB.",
            "  tso               one timestamp per request, on one stream per connection",
            "  get-region        GetRegion of a random key",
            "  scan-regions      ScanRegions of 128 regions",
            "  batch-scan        BatchScanRegions of 8 ranges with 16 regions each",
            "  query-region      QueryRegion of 16 random keys, on one stream per connection",
            "  heartbeats        a heartbeat of every region, a third with changes",
            "  tso-beside-scans  the latency of timestamps, alone and while their connection scans",
            "  put               etcd's Put of 256 bytes",
            "  restart           the seconds from a start until the last region is served"
        })
final class LoadBench extends Comparison {
    private static final String TSO_BESIDE_SCANS = "tso-beside-scans";
    private static final String HEARTBEATS = "heartbeats";
    private static final String LOADS =
            "tso|get-region|scan-regions|batch-scan|query-region|heartbeats"
                    + "|tso-beside-scans|put|restart";
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Option(names = "--loads", split = ",", description = "The workloads.")
    private List<String> loads = List.of("tso");

    @Option(
            names = "--cells",
            split = ",",
            description = "Connections x requests in flight on each.")
    private List<String> wanted = List.of("1x1", "4x1", "1x64");

    @Option(names = "--regions", description = "Regions, at least 1000.")
    private int regions = 1_000;

    @Option(names = "--rounds", description = "Runs of each workload and cell.")
    private int rounds = 3;

    @Option(names = "--seconds", description = "Duration of each run.")
    private int seconds = 2;

    @Option(names = "--warm-up", description = "Seconds of each workload before its first run.")
    private int warmUp = 10;

    @Option(
            names = "--encryption",
            description = "Compares an encrypted pd-node ('ours') with a plain one ('theirs').")
    private boolean encryption;

    private final List<Server> servers = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private long seed;

    private record Server(String name, ProcessCluster cluster, RegionLoader stores) {
        ProcessHandle process() {
            return ProcessUsage.of(cluster.node("pd1"));
        }
    }

    /** One run: its requests, and its wall-clock, server and generator time in seconds. */
    private record Run(long requests, double seconds, double serverCpu, double ownCpu) {}

    /** Runs one connection until a deadline, and returns its number of responses. */
    private interface Client {
        long run(int depth, long deadlineNanos, long seed) throws IOException;
    }

    @Override
    void run() throws Exception {
        loads.forEach(load -> require(load.matches(LOADS), "unknown load '" + load + "'"));
        wanted.forEach(cell ->
                require(
                        cell.matches("[1-9]\\d{0,2}x[1-9]\\d{0,2}"),
                        "--cells takes 1x1 to 999x999, got '" + cell + "'"));
        require(regions >= 1_000, "--regions takes at least 1000");
        for (String system : encryption ? List.of(OURS, THEIRS) : systems()) {
            ProcessCluster cluster =
                    encryption ? start(OURS, 1, encryptionOf(system)) : start(system, 1, "");
            say("sending %d regions to %s", regions, system);
            servers.add(
                    new Server(
                            system,
                            cluster,
                            RegionLoader.fill(cluster.channel(cluster.leaderUrl()), regions)));
        }
        for (String load : loads) {
            if (load.equals(TSO_BESIDE_SCANS)) {
                compareLatency();
            } else if (load.equals("restart")) {
                compareRestarts();
            } else {
                compare(load);
            }
        }
        servers.forEach(server -> server.cluster().close());
    }

    private String encryptionOf(String system) throws IOException {
        Path key = Files.writeString(directory.resolve("master.key"), "5a".repeat(32));
        return system.equals(OURS)
                ? "data-encryption-method = \"aes256-ctr\"\nmaster-key-path = \"" + key + "\"\n"
                : "";
    }

    /** Starts each server alone, and leaves all running. */
    private void compareRestarts() throws InterruptedException {
        servers.forEach(server -> server.cluster().stop("pd1"));
        for (int round = 0; round < rounds; round++) {
            for (Server server : servers) {
                long start = System.nanoTime();
                server.cluster().node("pd1").start();
                while (!servesLastRegion(server)) {
                    if (System.nanoTime() - start > 5 * PATIENCE.toNanos()) {
                        throw new IllegalStateException(
                                server.name() + " does not serve its regions");
                    }
                    Thread.sleep(20);
                }
                record("restart seconds", server.name(), (System.nanoTime() - start) / 1e9);
                record("restart cpu seconds", server.name(), cpu(server.process()));
                server.cluster().stop("pd1");
            }
        }
        for (Server server : servers) {
            server.cluster().node("pd1").start();
            server.cluster().awaitLeader();
        }
    }

    private boolean servesLastRegion(Server server) {
        String url =
                server.cluster().clientUrl("pd1")
                        + "/pd/api/v1/region/id/"
                        + RegionLoader.id(regions - 1);
        return TestHttp.plain().outcome("GET", url, "").contains("start_key");
    }

    private void compare(String load) throws InterruptedException, ExecutionException {
        // Heartbeats get no response, so they have no requests in flight.
        List<String> cells = load.equals(HEARTBEATS) ? List.of("1x1") : wanted;
        Map<Server, Client> clients = new HashMap<>();
        for (Server server : servers) {
            clients.put(server, client(load, server));
            for (String cell : cells) {
                measure(server, clients.get(server), cell, (double) warmUp / cells.size());
            }
        }
        for (String cell : cells) {
            String name = cells.size() == 1 ? load : load + " " + cell;
            for (int round = 0; round < rounds; round++) {
                for (Server server : servers) {
                    Run run = measure(server, clients.get(server), cell, seconds);
                    record(name + " rate", server.name(), run.requests() / run.seconds());
                    record(name + " cpu", server.name(), 1e6 * run.serverCpu() / run.requests());
                    record(name + " memory", server.name(), (double) residentMib(server.process()));
                    record(name + " generator cores", server.name(), run.ownCpu() / run.seconds());
                }
            }
        }
    }

    /** Reports the latency of timestamps that share their connection with large scans. */
    private void compareLatency() throws InterruptedException, ExecutionException {
        for (Server server : servers) {
            latencies(server, true, warmUp);
        }
        for (boolean scanning : List.of(false, true)) {
            String name = scanning ? "tso beside scans" : "tso alone";
            for (int round = 0; round < rounds; round++) {
                for (Server server : servers) {
                    List<Double> millis = latencies(server, scanning, seconds);
                    record(name + " p50_ms", server.name(), Statistics.median(millis));
                    record(name + " p99_ms", server.name(), Statistics.quantile(millis, 0.99));
                }
            }
        }
    }

    private List<Double> latencies(Server server, boolean scanning, int duration)
            throws InterruptedException, ExecutionException {
        servers.forEach(each -> each.stores().reportStores());
        Channel channel = server.cluster().channel(server.cluster().clientUrl("pd1"));
        return new SharedConnection(channel, server.stores().header(), threads)
                .timestampMillis(scanning, Duration.ofSeconds(duration));
    }

    private Client client(String load, Server server) {
        if (load.equals(HEARTBEATS)) {
            return (depth, deadline, unused) -> heartbeats(server.stores(), deadline);
        }
        Workload workload = Workloads.named(load, server.stores().header(), regions);
        InetSocketAddress address =
                new InetSocketAddress("127.0.0.1", server.cluster().spec().clientPort("pd1"));
        return (depth, deadline, connectionSeed) -> {
            try (LoadConnection connection =
                    new LoadConnection(address, workload, connectionSeed)) {
                return connection.run(depth, Long.MAX_VALUE, deadline);
            }
        };
    }

    /** Reports all regions, as often as starts before the deadline. */
    private long heartbeats(RegionLoader stores, long deadlineNanos) throws IOException {
        long count = 0;
        try {
            do {
                stores.reportAgain();
                count += regions;
            } while (System.nanoTime() - deadlineNanos < 0);
        } catch (InterruptedException | StatusException e) {
            throw new IOException("the heartbeats failed: " + e, e);
        }
        return count;
    }

    private Run measure(Server server, Client client, String cell, double duration)
            throws InterruptedException, ExecutionException {
        servers.forEach(each -> each.stores().reportStores());
        String[] shape = cell.split("x", -1);
        double serverCpu = cpu(server.process());
        double ownCpu = cpu(ProcessHandle.current());
        long start = System.nanoTime();
        long nanos = (long) (duration * 1e9);
        List<Callable<Long>> connections = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(shape[0]); i++) {
            long own = seed++;
            connections.add(() -> client.run(Integer.parseInt(shape[1]), start + nanos, own));
        }
        long requests = 0;
        for (Future<Long> result :
                threads.invokeAll(connections, nanos + PATIENCE.toNanos(), TimeUnit.NANOSECONDS)) {
            if (result.isCancelled()) {
                throw new ExecutionException(new IOException(server.name() + " does not respond"));
            }
            requests += result.get();
        }
        return new Run(
                requests,
                (System.nanoTime() - start) / 1e9,
                cpu(server.process()) - serverCpu,
                cpu(ProcessHandle.current()) - ownCpu);
    }
}
