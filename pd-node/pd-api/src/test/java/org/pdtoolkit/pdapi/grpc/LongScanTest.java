package org.pdtoolkit.pdapi.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.port.PortLimits;
import org.pdtoolkit.net.port.PortServices;
import org.pdtoolkit.net.port.UnaryFastPath;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.grpc.region.RegionCalls;
import org.pdtoolkit.pdapi.grpc.region.RegionQueryMetrics;
import org.pdtoolkit.pdapi.grpc.tso.TsoCalls;
import org.pdtoolkit.pdapi.grpc.tso.TsoCounters;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.pdpb.BatchScanRegionsRequest;
import org.pdtoolkit.wire.pdpb.BatchScanRegionsResponse;
import org.pdtoolkit.wire.pdpb.ErrorType;
import org.pdtoolkit.wire.pdpb.KeyRange;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ScanRegionsRequest;
import org.pdtoolkit.wire.pdpb.ScanRegionsResponse;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/**
 * Tests that long region scans leave the event loop to the other calls of their connection. The
 * scan pool is blocked until a test resumes it, which stands for a scan of any length.
 */
class LongScanTest {
    private static final int REGIONS = 1000;
    private static final int QUEUED_MAX = 2;

    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final ScriptedScheduling cluster = new ScriptedScheduling();
    private final RequestHeader header =
            RequestHeader.newBuilder().setClusterId(placement.clusterId).build();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final BackgroundPool pool = new BackgroundPool("region-scan", 1, QUEUED_MAX);
    private final CompletableFuture<Void> resume = new CompletableFuture<>();
    private final Semaphore queued = new Semaphore(0);
    private PdServices services;
    private ClientPort port;
    private ManagedChannel channel;

    private void open(boolean fastPath) {
        placement.bootstrapped = true;
        for (int i = 0; i < REGIONS; i++) {
            Peer peer = new Peer(10_000L + i, 1, PeerRole.VOTER, false);
            cluster.submitHeartbeat(
                    Region.builder(i + 1L)
                            .span(new KeySpan(Bytes.utf8(key(i)), Bytes.utf8(key(i + 1))))
                            .epoch(new Epoch(5, 2))
                            .peers(List.of(peer))
                            .leader(peer)
                            .reported(true)
                            .build());
        }
        pool.executor().execute(resume::join);
        RegionCalls regions =
                new RegionCalls(
                        new PdChecks(placement, placement),
                        cluster,
                        () -> false,
                        new RegionQueryMetrics(),
                        scan -> {
                            pool.executor().execute(scan);
                            queued.release();
                        });
        TsoCalls timestamps =
                new TsoCalls(
                        placement,
                        placement,
                        placement,
                        new LeaderChange(placement, timer, id -> false, Duration.ofSeconds(1)),
                        timer,
                        new TsoCounters(),
                        new TsoCalls.Tuning(fastPath, true),
                        MemberDialer.ofClient(Optional.empty()).connections("test")::to);
        services =
                new PdServices(
                        CallAdmission.of(placement, placement, PdCallsOf.NO_WAIT),
                        1,
                        List.of(regions, timestamps),
                        MemberDialer.ofClient(Optional.empty()));
        Set<String> direct =
                fastPath ? Set.of("pdpb.PD/ScanRegions", "pdpb.PD/BatchScanRegions") : Set.of();
        PortServices content =
                PortServices.of(
                                services.services(),
                                call -> CompletableFuture.completedFuture(HttpReply.empty(404)))
                        .withFastPath(new UnaryFastPath(direct, Set.of()));
        port = ClientPorts.open(Optional.empty(), content, PortLimits.defaults());
        channel = ClientPorts.channel(port);
    }

    @AfterEach
    void close() {
        resume.complete(null);
        channel.shutdownNow();
        port.close();
        services.close();
        pool.close();
        timer.shutdownNow();
    }

    private static String key(int region) {
        return String.format(Locale.ROOT, "k%05d", region);
    }

    private static KeyRange range(int from, int until) {
        return KeyRange.newBuilder()
                .setStartKey(ByteString.copyFromUtf8(key(from)))
                .setEndKey(ByteString.copyFromUtf8(key(until)))
                .build();
    }

    private PDGrpc.PDFutureStub pd() {
        return PDGrpc.newFutureStub(channel).withDeadlineAfter(Await.SECONDS, TimeUnit.SECONDS);
    }

    private Future<ScanRegionsResponse> scan(int limit) {
        return pd().scanRegions(
                        ScanRegionsRequest.newBuilder().setHeader(header).setLimit(limit).build());
    }

    private Future<BatchScanRegionsResponse> batchScan(List<KeyRange> ranges) {
        return pd().batchScanRegions(
                        BatchScanRegionsRequest.newBuilder()
                                .setHeader(header)
                                .setContainAllKeyRange(true)
                                .addAllRanges(ranges)
                                .build());
    }

    private void awaitQueued(int scans) throws InterruptedException {
        assertTrue(
                queued.tryAcquire(scans, Await.SECONDS, TimeUnit.SECONDS),
                "a long scan did not reach the pool");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void timestampsAndShortScansOvertakeLongScansOnTheSameConnection(boolean fastPath)
            throws InterruptedException, ExecutionException, StatusException {
        open(fastPath);
        Future<ScanRegionsResponse> all = scan(0);
        // Each range is short, but together they are long.
        Future<BatchScanRegionsResponse> batch = batchScan(List.of(range(0, 200), range(400, 600)));
        awaitQueued(2);

        BlockingClientCall<TsoRequest, TsoResponse> tso =
                PDGrpc.newBlockingV2Stub(channel)
                        .withDeadlineAfter(Await.SECONDS, TimeUnit.SECONDS)
                        .tso();
        for (int count = 1; count <= 3; count++) {
            tso.write(TsoRequest.newBuilder().setHeader(header).setCount(count).build());
            assertEquals(count, tso.read().getCount());
        }
        tso.cancel("done", null);
        assertEquals(16, scan(16).get().getRegionsCount());
        assertEquals(4, batchScan(List.of(range(0, 2), range(7, 9))).get().getRegionsCount());
        assertFalse(all.isDone() || batch.isDone());

        resume.complete(null);
        assertEquals(REGIONS, all.get().getRegionsCount());
        assertEquals(400, batch.get().getRegionsCount());
    }

    @Test
    void aFullQueueRejectsOnlyFurtherLongScans() throws InterruptedException, ExecutionException {
        open(true);
        List<Future<ScanRegionsResponse>> waiting = List.of(scan(500), scan(500));
        awaitQueued(QUEUED_MAX);

        ExecutionException rejected = assertThrows(ExecutionException.class, scan(500)::get);
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, Status.fromThrowable(rejected).getCode());
        assertEquals(1, scan(1).get().getRegionsCount());

        resume.complete(null);
        for (Future<ScanRegionsResponse> response : waiting) {
            assertEquals(500, response.get().getRegionsCount());
        }
        assertEquals(500, scan(500).get().getRegionsCount());
    }

    @Test
    void aLargeRequestIsNotQueued() throws InterruptedException, ExecutionException {
        open(true);
        List<KeyRange> ranges = IntStream.range(0, REGIONS).mapToObj(i -> range(i, i + 1)).toList();
        assertEquals(REGIONS, batchScan(ranges).get().getRegionsCount());
    }

    @Test
    void aLongScanReportsAHoleInItsHeader() throws InterruptedException, ExecutionException {
        open(true);
        resume.complete(null);
        BatchScanRegionsResponse response = batchScan(List.of(range(0, REGIONS + 1))).get();
        awaitQueued(1);
        assertEquals(
                ErrorType.REGIONS_NOT_CONTAIN_ALL_KEY_RANGE,
                response.getHeader().getError().getType());
    }
}
