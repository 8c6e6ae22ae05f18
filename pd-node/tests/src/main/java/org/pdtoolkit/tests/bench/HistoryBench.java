package org.pdtoolkit.tests.bench;

import static org.pdtoolkit.tests.bench.Timing.millisSince;
import static org.pdtoolkit.tests.bench.Timing.quantile;
import static org.pdtoolkit.tests.bench.Timing.sleep;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.pdpb.GetRegionByIDRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/**
 * The program of {@code scripts/bench/history}: compares a member that records its history with a
 * baseline. The two take turns at processing a heartbeat of every region, and then idle together.
 *
 * <p>Arguments: regions, stores, rounds, and then PORT:PID for each of the two members.
 */
public final class HistoryBench {
    /** One in this many regions splits in a round, and merges again in the next. */
    private static final int CHURN = 100;

    private static final int WARM_UP_ROUNDS = 2;
    private static final long STORE_HEARTBEAT_MILLIS = 5_000;
    private static final long TSO_PAUSE_MILLIS = 5;

    /** Two samples of the heat map. */
    private static final long IDLE_MILLIS = 120_000;

    private static final long HEARTBEAT_SECONDS = 60;

    private final Channel channel;
    private final ProcessHandle process;
    private final int regions;
    private final int stores;
    private final RegionLoader loader;
    private final List<Double> rates = new ArrayList<>();
    private final List<Double> cpuMicros = new ArrayList<>();
    private final List<Double> busyTsoMillis = Collections.synchronizedList(new ArrayList<>());
    private final List<Double> idleTsoMillis = Collections.synchronizedList(new ArrayList<>());

    /** Receives the timestamp latencies; null while they are not measured. */
    private volatile List<Double> tsoMillis;

    private double idleCpuMillis;

    private HistoryBench(PdEndpoints endpoints, String server, int regions, int stores)
            throws InterruptedException, StatusException {
        String[] portAndPid = server.split(":", 2);
        channel = endpoints.channel("http://127.0.0.1:" + portAndPid[0]);
        process = ProcessHandle.of(Long.parseLong(portAndPid[1])).orElseThrow();
        this.regions = regions;
        this.stores = stores;
        System.err.printf("bench: sending %d regions to port %s%n", regions, portAndPid[0]);
        loader = RegionLoader.fill(channel, regions, stores);
    }

    public static void main(String[] arguments) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        AtomicBoolean running = new AtomicBoolean(true);
        try (PdEndpoints endpoints = new PdEndpoints(List.of())) {
            List<HistoryBench> sides = new ArrayList<>();
            List<Future<Void>> load = new ArrayList<>();
            for (String server : List.of(arguments[3], arguments[4])) {
                HistoryBench side =
                        new HistoryBench(
                                endpoints,
                                server,
                                Integer.parseInt(arguments[0]),
                                Integer.parseInt(arguments[1]));
                sides.add(side);
                load.add(threads.submit(() -> side.storeHeartbeats(running)));
                load.add(threads.submit(() -> side.timestamps(running)));
            }
            for (int round = 1; round <= WARM_UP_ROUNDS + Integer.parseInt(arguments[2]); round++) {
                // Each side goes first in every second pair of a split and a merge round.
                sides.get(round / 2 % 2).round(round);
                sides.get(1 - round / 2 % 2).round(round);
            }
            idle(sides);
            running.set(false);
            for (Future<Void> each : load) {
                each.get();
            }
            print(sides.get(0).results(), sides.get(1).results());
        } finally {
            threads.shutdownNow();
        }
    }

    private void round(int round) throws InterruptedException, StatusException {
        boolean measured = round > WARM_UP_ROUNDS;
        tsoMillis = measured ? busyTsoMillis : null;
        long start = System.nanoTime();
        double cpuBefore = cpuMillis();
        for (int store = 0; store < stores; store++) {
            report(store, round);
        }
        double rate = 1_000.0 * regions / millisSince(start);
        tsoMillis = null;
        if (measured) {
            rates.add(rate);
            cpuMicros.add(1_000 * (cpuMillis() - cpuBefore) / regions);
        }
        System.err.printf("bench: round %d, pid %d: %.0f regions/s%n", round, process.pid(), rate);
    }

    /** Sends the heartbeats of the regions that one store leads, and waits for the last one. */
    private void report(int store, int round) throws InterruptedException, StatusException {
        BlockingClientCall<RegionHeartbeatRequest, RegionHeartbeatResponse> stream =
                PDGrpc.newBlockingV2Stub(channel).regionHeartbeat();
        int last = store + (regions - 1 - store) / stores * stores;
        for (int index = store; index <= last; index += stores) {
            RegionHeartbeatRequest.Builder request = loader.heartbeat(index).toBuilder();
            request.setBytesWritten(1_024L * ((31 * index + round) % 100));
            request.getIntervalBuilder()
                    .setStartTimestamp(round * HEARTBEAT_SECONDS)
                    .setEndTimestamp((round + 1) * HEARTBEAT_SECONDS);
            if (index == last) {
                request.getRegionBuilder().getRegionEpochBuilder().setConfVer(100L + round);
            } else if (index / stores % CHURN == 1) {
                request.getRegionBuilder().getRegionEpochBuilder().setVersion(100L + round);
                if (round % 2 == 1) {
                    stream.write(splitOff(request, round * regions + index));
                }
            }
            stream.write(request.build());
        }
        GetRegionByIDRequest lookup =
                GetRegionByIDRequest.newBuilder()
                        .setHeader(loader.header())
                        .setRegionId(RegionLoader.id(last))
                        .build();
        PDGrpc.PDBlockingStub pd =
                PDGrpc.newBlockingStub(channel).withDeadlineAfter(5, TimeUnit.MINUTES);
        while (pd.getRegionByID(lookup).getRegion().getRegionEpoch().getConfVer() != 100L + round) {
            sleep(1);
        }
        stream.cancel("all regions are reported", null);
    }

    /** Shrinks the parent, and returns the heartbeat of a new region with the rest of its range. */
    private static RegionHeartbeatRequest splitOff(
            RegionHeartbeatRequest.Builder parent, int number) {
        ByteString middle = parent.getRegion().getStartKey().concat(ByteString.copyFromUtf8("m"));
        RegionHeartbeatRequest.Builder child = parent.clone();
        long offset = RegionLoader.id(number) - parent.getRegion().getId();
        Region.Builder region = child.getRegionBuilder();
        region.setId(region.getId() + offset).setEndKey(middle);
        region.getPeersBuilderList().forEach(peer -> peer.setId(peer.getId() + offset));
        child.getLeaderBuilder().setId(child.getLeader().getId() + offset);
        parent.getRegionBuilder().setStartKey(middle);
        return child.build();
    }

    private static void idle(List<HistoryBench> sides) throws InterruptedException {
        System.err.printf("bench: idling for %d s%n", IDLE_MILLIS / 1_000);
        for (HistoryBench side : sides) {
            side.idleCpuMillis = -side.cpuMillis();
            side.tsoMillis = side.idleTsoMillis;
        }
        sleep(IDLE_MILLIS);
        for (HistoryBench side : sides) {
            side.idleCpuMillis += side.cpuMillis();
            side.tsoMillis = null;
        }
    }

    private Void storeHeartbeats(AtomicBoolean running) throws InterruptedException {
        while (running.get()) {
            loader.reportStores();
            sleep(STORE_HEARTBEAT_MILLIS);
        }
        return null;
    }

    private Void timestamps(AtomicBoolean running) throws InterruptedException, StatusException {
        BlockingClientCall<TsoRequest, TsoResponse> stream =
                PDGrpc.newBlockingV2Stub(channel).tso();
        TsoRequest request = TsoRequest.newBuilder().setHeader(loader.header()).setCount(1).build();
        while (running.get()) {
            List<Double> latencies = tsoMillis;
            long start = System.nanoTime();
            if (!stream.write(request) || stream.read() == null) {
                throw new IllegalStateException("pid " + process.pid() + " closed the TSO stream");
            }
            if (latencies != null) {
                latencies.add(millisSince(start));
            }
            sleep(TSO_PAUSE_MILLIS);
        }
        return null;
    }

    private double cpuMillis() {
        return process.info().totalCpuDuration().orElseThrow().toMillis();
    }

    private record Result(String name, double value) {}

    private List<Result> results() throws IOException {
        return List.of(
                new Result("regions per second, median", quantile(rates, 0.5)),
                new Result("CPU microseconds per region, median", quantile(cpuMicros, 0.5)),
                new Result("TSO p50 ms during heartbeats", quantile(busyTsoMillis, 0.5)),
                new Result("TSO p99 ms during heartbeats", quantile(busyTsoMillis, 0.99)),
                new Result("TSO p50 ms afterwards", quantile(idleTsoMillis, 0.5)),
                new Result("TSO p99 ms afterwards", quantile(idleTsoMillis, 0.99)),
                new Result("CPU seconds per minute afterwards", 60 * idleCpuMillis / IDLE_MILLIS),
                new Result("live heap MiB", LiveHeap.of(process.pid()).mib()));
    }

    private static void print(List<Result> ours, List<Result> baseline) {
        System.out.printf("%-38s %10s %10s %6s%n", "", "history", "baseline", "ratio");
        for (int i = 0; i < ours.size(); i++) {
            double value = ours.get(i).value();
            double base = baseline.get(i).value();
            System.out.printf(
                    Locale.ROOT,
                    "%-38s %10.2f %10.2f %6.2f%n",
                    ours.get(i).name(),
                    value,
                    base,
                    value / base);
        }
    }
}
