package org.pdtoolkit.tests.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.pdtoolkit.tests.bench.RegionLoader.STORE_HEARTBEAT_MILLIS;
import static org.pdtoolkit.tests.bench.Timing.millisSince;
import static org.pdtoolkit.tests.bench.Timing.quantile;
import static org.pdtoolkit.tests.bench.Timing.sleep;

import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tools.simulator.SimSchema;
import org.pdtoolkit.tools.simulator.SimTidb;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/**
 * The program of {@code scripts/bench/ok-to-stop}: runs pdctl against a server with many regions,
 * and measures the latency of timestamps and store heartbeats meanwhile.
 *
 * <p>Arguments: pdctl, regions, stores, rounds, tables (0 to measure ok-to-stop), and then
 * NAME:PORT for each server.
 */
public final class OutageBench {
    private static final int FIRST_SERVER_ARGUMENT = 5;
    private static final int TABLES_PER_DATABASE = 1_000;
    private static final long TICK_MILLIS = 10;

    /** 1,000 a second: a million regions of which most hibernate. */
    private static final int REGION_HEARTBEATS_PER_TICK = 10;

    private static final long IDLE_MILLIS = 10_000;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicBoolean running = new AtomicBoolean(true);
    private final List<Double> tsoMillis = Collections.synchronizedList(new ArrayList<>());
    private final List<Double> heartbeatMillis = Collections.synchronizedList(new ArrayList<>());
    private final StringJoiner json = new StringJoiner(",", "{", "}");
    private final String pdctl;
    private final String name;
    private final String url;
    private long peakMib;

    private OutageBench(String pdctl, String server) {
        this.pdctl = pdctl;
        name = server.substring(0, server.indexOf(':'));
        url = "http://127.0.0.1" + server.substring(name.length());
    }

    public static void main(String[] arguments) throws Exception {
        StringJoiner json = new StringJoiner(",", "{", "}");
        System.out.println(
                "server  command     seconds  RSS MiB  TSO p50/p99/max ms"
                        + "  heartbeat p50/p99/max ms");
        for (int i = FIRST_SERVER_ARGUMENT; i < arguments.length; i++) {
            OutageBench bench = new OutageBench(arguments[0], arguments[i]);
            try (PdEndpoints endpoints = new PdEndpoints(List.of())) {
                bench.run(
                        endpoints.channel(bench.url),
                        Integer.parseInt(arguments[1]),
                        Integer.parseInt(arguments[2]),
                        Integer.parseInt(arguments[3]),
                        Integer.parseInt(arguments[4]));
            } finally {
                bench.threads.shutdownNow();
            }
            json.add("\"" + bench.name + "\":" + bench.json);
        }
        System.out.println(json);
    }

    private void run(Channel channel, int regions, int stores, int rounds, int tables)
            throws Exception {
        System.err.printf("bench: sending %d regions to %s%n", regions, name);
        RegionLoader loader =
                RegionLoader.fill(
                        channel,
                        regions,
                        stores,
                        tables == 0 ? Integer.MAX_VALUE : regions / tables);
        loader.reportStores();
        List<Future<Void>> load =
                List.of(
                        threads.submit(() -> timestamps(channel, loader)),
                        threads.submit(() -> storeHeartbeats(loader, stores)),
                        threads.submit(() -> regionHeartbeats(channel, loader, regions)));
        // Let the heartbeats reach their regular interval.
        sleep(2 * STORE_HEARTBEAT_MILLIS);
        // The first run compiles the server's code and the probes.
        pdctl("store ok-to-stop 1 --no-wait");
        measure("idle", 1, () -> sleep(IDLE_MILLIS));
        if (tables == 0) {
            measure("one_store", rounds, () -> pdctl("store ok-to-stop 1"));
            measure("zone", rounds, () -> pdctl("store ok-to-stop --label zone=z1"));
            measure("no_wait", rounds, () -> pdctl("store ok-to-stop 1 --no-wait"));
        } else {
            measureTables(tables, rounds);
        }
        running.set(false);
        for (Future<Void> each : load) {
            each.get();
        }
    }

    private void measureTables(int count, int rounds) throws Exception {
        List<SimSchema.Table> tables = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            tables.add(
                    new SimSchema.Table(
                            RegionLoader.FIRST_TABLE + i,
                            "db" + i / TABLES_PER_DATABASE,
                            "table" + i,
                            "idx",
                            List.of()));
        }
        SimSchema.Table middle = tables.get(count / 2);
        SimTidb tidb = new SimTidb(List.of(url), new SimSchema(tables));
        try (tidb) {
            measure(
                    "one_table",
                    rounds,
                    () -> pdctl("table " + middle.database() + "." + middle.name()));
            // With --databases, pdctl fails if it finds no TiDB.
            measure("databases", 1, () -> pdctl("table --databases"));
            measure("tables", rounds, () -> pdctl("table --names"));
        }
    }

    private void measure(String what, int rounds, Callable<Void> action) throws Exception {
        tsoMillis.clear();
        heartbeatMillis.clear();
        peakMib = 0;
        List<Double> seconds = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            long start = System.nanoTime();
            action.call();
            seconds.add(millisSince(start) / 1_000);
        }
        System.out.printf(
                Locale.ROOT,
                "%-7s %-10s %8.2f %8d %19s %25s%n",
                name,
                what,
                quantile(seconds, 0.5),
                peakMib,
                latency(tsoMillis),
                latency(heartbeatMillis));
        json.add(
                String.format(
                        Locale.ROOT,
                        "\"%s\":{\"seconds\":%.2f,\"rss_mib\":%d,\"tso_p99_ms\":%.1f}",
                        what,
                        quantile(seconds, 0.5),
                        peakMib,
                        quantile(tsoMillis, 0.99)));
    }

    /** Runs a command that must succeed, and records its peak resident memory. */
    private Void pdctl(String words) throws IOException, InterruptedException, ExecutionException {
        List<String> command = new ArrayList<>(List.of(pdctl, "-u", url, "-o", "table"));
        command.addAll(List.of(words.split(" ", -1)));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        Future<String> output =
                threads.submit(() -> new String(process.getInputStream().readAllBytes(), UTF_8));
        while (!process.waitFor(5 * TICK_MILLIS, TimeUnit.MILLISECONDS)) {
            try {
                peakMib = Math.max(peakMib, ProcessUsage.peakResidentMib(process.toHandle()));
            } catch (UncheckedIOException e) {
                // The process has just exited.
            }
        }
        if (process.exitValue() != 0) {
            throw new IOException("pdctl " + words + " failed: " + output.get());
        }
        return null;
    }

    private Void timestamps(Channel channel, RegionLoader loader)
            throws InterruptedException, StatusException {
        BlockingClientCall<TsoRequest, TsoResponse> stream =
                PDGrpc.newBlockingV2Stub(channel).tso();
        TsoRequest request = TsoRequest.newBuilder().setHeader(loader.header()).setCount(1).build();
        while (running.get()) {
            long start = System.nanoTime();
            if (!stream.write(request) || stream.read() == null) {
                throw new IllegalStateException(name + " closed the TSO stream");
            }
            tsoMillis.add(millisSince(start));
            sleep(TICK_MILLIS);
        }
        return null;
    }

    private Void storeHeartbeats(RegionLoader loader, int stores) throws InterruptedException {
        long began = System.nanoTime();
        for (long sent = 0; running.get(); sent++) {
            sleep(sent * STORE_HEARTBEAT_MILLIS / stores - (long) millisSince(began));
            long start = System.nanoTime();
            loader.reportStore((int) (sent % stores));
            heartbeatMillis.add(millisSince(start));
        }
        return null;
    }

    private Void regionHeartbeats(Channel channel, RegionLoader loader, int regions)
            throws InterruptedException, StatusException {
        BlockingClientCall<RegionHeartbeatRequest, RegionHeartbeatResponse> stream =
                PDGrpc.newBlockingV2Stub(channel).regionHeartbeat();
        for (int sent = 1; running.get(); sent++) {
            if (!stream.write(loader.heartbeat(sent % regions))) {
                throw new IllegalStateException(name + " closed the heartbeat stream");
            }
            sleep(sent % REGION_HEARTBEATS_PER_TICK == 0 ? TICK_MILLIS : 0);
        }
        return null;
    }

    private static String latency(List<Double> millis) {
        return String.format(
                Locale.ROOT,
                "%.1f/%.1f/%.1f",
                quantile(millis, 0.5),
                quantile(millis, 0.99),
                quantile(millis, 1));
    }
}
