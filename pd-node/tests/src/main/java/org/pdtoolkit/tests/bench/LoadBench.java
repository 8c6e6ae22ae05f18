package org.pdtoolkit.tests.bench;

import static org.pdtoolkit.tests.bench.ProcessUsage.cpu;
import static org.pdtoolkit.tests.bench.ProcessUsage.residentMib;

import io.grpc.Channel;
import io.grpc.StatusException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.pdtoolkit.tests.bench.report.Samples;
import org.pdtoolkit.tests.process.PdEndpoints;

/**
 * The program of {@code scripts/bench/load}: fills new servers with regions, loads them in turn,
 * and reports requests per second and per CPU second of the server.
 *
 * <p>Arguments: loads, cells, rounds, seconds, warm-up seconds, regions, and then NAME:PORT:PID for
 * one or two servers. Ratios are the first server divided by the second.
 */
public final class LoadBench {
    private static final String HTTP_REGIONS = "http-regions";
    private static final String TSO_BESIDE_SCANS = "tso-beside-scans";
    private static final String HEARTBEATS = "heartbeats";
    private static final int FIRST_SERVER_ARGUMENT = 6;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final List<Server> servers = new ArrayList<>();
    private final int regions;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final StringJoiner json = new StringJoiner(",", "{", "}");
    private final StringBuilder table = new StringBuilder();
    private final PdEndpoints endpoints = new PdEndpoints(List.of());
    private long seed;

    private record Server(String name, int port, ProcessHandle process, RegionLoader stores) {}

    /** One run: its requests, and its wall-clock, server and generator time in seconds. */
    private record Run(long requests, double seconds, double serverCpu, double ownCpu) {
        double rate() {
            return requests / seconds;
        }

        double perCore() {
            return requests / serverCpu;
        }

        double serverCores() {
            return serverCpu / seconds;
        }

        double ownCores() {
            return ownCpu / seconds;
        }
    }

    /** Runs one connection until a deadline, and returns its number of responses. */
    private interface Client {
        long run(int depth, long deadlineNanos, long seed) throws IOException;
    }

    private LoadBench(int regions) {
        this.regions = regions;
    }

    public static void main(String[] arguments) throws InterruptedException, StatusException {
        LoadBench bench = new LoadBench(Integer.parseInt(arguments[5]));
        for (int i = FIRST_SERVER_ARGUMENT; i < arguments.length; i++) {
            bench.add(arguments[i].split(":", -1));
        }
        try {
            for (String load : arguments[0].split(",", -1)) {
                bench.compare(
                        load,
                        List.of(arguments[1].split(",", -1)),
                        Integer.parseInt(arguments[2]),
                        Integer.parseInt(arguments[3]),
                        Integer.parseInt(arguments[4]));
            }
        } catch (ExecutionException e) {
            System.err.println("bench: " + e.getCause().getMessage());
            System.exit(1);
        } finally {
            bench.threads.shutdownNow();
            bench.endpoints.close();
        }
        System.out.printf(
                "%-13s %6s %-7s %11s %11s %7s %10s%n%s%s%n",
                "load",
                "cell",
                "server",
                "requests/s",
                "per core",
                "cores",
                "generator",
                bench.table,
                bench.json);
    }

    private void add(String[] server) throws InterruptedException, StatusException {
        System.err.printf("bench: sending %d regions to %s%n", regions, server[0]);
        int port = Integer.parseInt(server[1]);
        RegionLoader stores =
                RegionLoader.fill(endpoints.channel("http://127.0.0.1:" + port), regions);
        ProcessHandle process = ProcessHandle.of(Long.parseLong(server[2])).orElseThrow();
        servers.add(new Server(server[0], port, process, stores));
    }

    private void compare(String load, List<String> wanted, int rounds, int seconds, int warmUp)
            throws InterruptedException, ExecutionException {
        if (load.equals(TSO_BESIDE_SCANS)) {
            compareLatency(rounds, seconds, warmUp);
            return;
        }
        // HTTP/1.1 has one request in flight per connection, and heartbeats get no response.
        List<String> cells =
                load.equals(HTTP_REGIONS) || load.equals(HEARTBEATS) ? List.of("1x1") : wanted;
        Map<Server, Client> clients = new HashMap<>();
        for (Server server : servers) {
            clients.put(server, client(load, server));
            for (String cell : cells) {
                measure(server, clients.get(server), cell, (double) warmUp / cells.size());
            }
        }
        for (String cell : cells) {
            Map<Server, List<Run>> runs = new HashMap<>();
            for (int round = 0; round < rounds; round++) {
                for (Server server : servers) {
                    Run run = measure(server, clients.get(server), cell, seconds);
                    runs.computeIfAbsent(server, unused -> new ArrayList<>()).add(run);
                    long mib = residentMib(server.process());
                    System.err.printf(
                            "bench: %s %s %s: %.0f/s, %.0f per core, %d MiB resident%n",
                            load, cell, server.name(), run.rate(), run.perCore(), mib);
                    Samples.report(load + " rate", server.name(), run.rate());
                    Samples.report(load + " cpu", server.name(), 1e6 / run.perCore());
                    Samples.report(load + " memory", server.name(), (double) mib);
                }
            }
            report(load, cell, servers.stream().map(runs::get).toList());
        }
    }

    /** Reports the latency of timestamps that share their connection with large scans. */
    private void compareLatency(int rounds, int seconds, int warmUp)
            throws InterruptedException, ExecutionException {
        for (Server server : servers) {
            latencies(server, true, warmUp);
        }
        StringJoiner entry = new StringJoiner(",", "\"" + TSO_BESIDE_SCANS + "\":{", "}");
        for (boolean scanning : List.of(false, true)) {
            Map<Server, List<Double>> millis = new HashMap<>();
            for (int round = 0; round < rounds; round++) {
                for (Server server : servers) {
                    millis.computeIfAbsent(server, unused -> new ArrayList<>())
                            .addAll(latencies(server, scanning, seconds));
                }
            }
            String kind = scanning ? "beside_scans" : "alone";
            for (Server server : servers) {
                double p50 = Timing.quantile(millis.get(server), 0.5);
                double p99 = Timing.quantile(millis.get(server), 0.99);
                table.append(
                        format(
                                "%-20s %-7s p50 %.2f ms, p99 %.2f ms%n",
                                "tso " + kind, server.name(), p50, p99));
                entry.add(
                        format(
                                "\"%s_%s\":{\"p50_ms\":%.2f,\"p99_ms\":%.2f}",
                                server.name(), kind, p50, p99));
            }
        }
        json.add(entry.toString());
    }

    private List<Double> latencies(Server server, boolean scanning, int seconds)
            throws InterruptedException, ExecutionException {
        servers.forEach(each -> each.stores().reportStores());
        Channel channel = endpoints.channel("http://127.0.0.1:" + server.port());
        return new SharedConnection(channel, server.stores().header(), threads)
                .timestampMillis(scanning, Duration.ofSeconds(seconds));
    }

    private Client client(String load, Server server) {
        if (load.equals(HTTP_REGIONS)) {
            return (depth, deadline, unused) -> listRegions(server.port(), deadline);
        }
        if (load.equals(HEARTBEATS)) {
            return (depth, deadline, unused) -> heartbeats(server.stores(), deadline);
        }
        Workload workload = Workloads.named(load, server.stores().header(), regions);
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", server.port());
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

    private long listRegions(int port, long deadlineNanos) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + port + "/pd/api/v1/regions");
        long count = 0;
        do {
            try (InputStream body = uri.toURL().openStream()) {
                if (body.transferTo(OutputStream.nullOutputStream()) < 100L * regions) {
                    throw new IOException(uri + " did not list all regions");
                }
            }
            count++;
        } while (System.nanoTime() - deadlineNanos < 0);
        return count;
    }

    private Run measure(Server server, Client client, String cell, double seconds)
            throws InterruptedException, ExecutionException {
        servers.forEach(each -> each.stores().reportStores());
        String[] shape = cell.split("x", -1);
        double serverCpu = cpu(server.process());
        double ownCpu = cpu(ProcessHandle.current());
        long start = System.nanoTime();
        long nanos = (long) (seconds * 1e9);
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

    private void report(String load, String cell, List<List<Run>> runs) {
        StringJoiner entry = new StringJoiner(",", "\"" + load + "-" + cell + "\":{", "}");
        for (int i = 0; i < servers.size(); i++) {
            String name = servers.get(i).name();
            double rate = median(runs.get(i), Run::rate);
            double perCore = median(runs.get(i), Run::perCore);
            table.append(
                    format(
                            "%-13s %6s %-7s %11.1f %11.1f %7.2f %10.2f%n",
                            load,
                            cell,
                            name,
                            rate,
                            perCore,
                            median(runs.get(i), Run::serverCores),
                            median(runs.get(i), Run::ownCores)));
            entry.add(format("\"%s\":{\"a_second\":%.1f,\"per_core\":%.1f}", name, rate, perCore));
        }
        if (runs.size() == 2) {
            double rate = ratio(runs, Run::rate);
            double cpu = 1 / ratio(runs, Run::perCore);
            table.append(
                    format("%-13s %6s %-7s %11.2f %11.2f%n", load, cell, "ratio", rate, 1 / cpu));
            entry.add(format("\"ratio\":{\"a_second\":%.2f,\"cpu\":%.2f}", rate, cpu));
        }
        json.add(entry.toString());
    }

    /** Returns the median of the rounds' ratios. */
    private static double ratio(List<List<Run>> runs, ToDoubleFunction<Run> figure) {
        return median(
                IntStream.range(0, runs.get(0).size()).boxed().toList(),
                round ->
                        figure.applyAsDouble(runs.get(0).get(round))
                                / figure.applyAsDouble(runs.get(1).get(round)));
    }

    private static <T> double median(List<T> samples, ToDoubleFunction<T> figure) {
        return samples.stream().mapToDouble(figure).sorted().toArray()[samples.size() / 2];
    }

    private static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
