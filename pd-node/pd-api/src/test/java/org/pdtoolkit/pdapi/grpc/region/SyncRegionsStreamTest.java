package org.pdtoolkit.pdapi.grpc.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.region.RegionSyncBuffer;
import org.pdtoolkit.cluster.region.SyncMessages;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.SyncRegionRequest;
import org.pdtoolkit.wire.pdpb.SyncRegionResponse;

/** Tests the full sync of a slow follower, while more regions change than the history keeps. */
class SyncRegionsStreamTest {
    private static final int REGIONS = 2_500;

    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final ScriptedScheduling cluster = new ScriptedScheduling();
    private final RegionSyncBuffer history = new RegionSyncBuffer();
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final PdChecks checks = new PdChecks(placement, placement);
    private final SyncCalls calls = new SyncCalls(checks, cluster, history, tasks::add);
    private final Follower follower = new Follower();
    private long changes;

    private static Bytes key(int number) {
        return number == 0 || number == REGIONS
                ? Bytes.EMPTY
                : Bytes.utf8("%05d".formatted(number));
    }

    private void change(int number) {
        Peer peer = Peer.voter(10_000 + number, 1);
        Region region =
                Region.builder(1 + number)
                        .span(new KeySpan(key(number), key(number + 1)))
                        .epoch(new Epoch(2, ++changes))
                        .peers(List.of(peer))
                        .leader(peer)
                        .build();
        cluster.scheduling.cluster().regions().put(region);
        history.add(region);
        calls.onRegionsChanged();
        runTasks();
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Test
    void itFinishesWithTheLatestVersionOfEachRegion() {
        SplittableRandom random = new SplittableRandom(1);
        IntStream.range(0, REGIONS).forEach(this::change);
        SyncRegionsStream stream = new SyncRegionsStream(calls, checks, follower);
        stream.onNext(
                SyncRegionRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder().setClusterId(placement.clusterId()))
                        .build());

        for (int round = 0; round < 5; round++) {
            follower.credits = 1;
            random.ints(RegionSyncBuffer.KEPT_MAX / 3, 0, REGIONS).forEach(this::change);
        }
        follower.credits = Integer.MAX_VALUE;
        stream.scheduleSend();
        runTasks();

        assertNull(follower.failure);
        assertEquals(history.next(), follower.next);
        assertTrue(follower.received < 3 * REGIONS, follower.received + " regions were sent");
        cluster.regions()
                .each(region -> assertEquals(region.epoch(), follower.epochs.get(region.id())));
    }

    private static final class Follower extends ServerCallStreamObserver<SyncRegionResponse> {
        private final Map<Long, Epoch> epochs = new HashMap<>();
        private int credits;
        private int received;
        private long next;
        private Throwable failure;

        @Override
        public void onNext(SyncRegionResponse message) {
            credits--;
            received += message.getRegionsCount();
            next = message.getStartIndex() + message.getRegionsCount();
            SyncMessages.regions(message)
                    .forEach(region -> epochs.put(region.id(), region.epoch()));
        }

        @Override
        public boolean isReady() {
            return credits > 0;
        }

        @Override
        public void onError(Throwable error) {
            failure = error;
        }

        @Override
        public void onCompleted() {
            failure = new AssertionError("the stream has ended");
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setOnCloseHandler(Runnable handler) {}

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void setMessageCompression(boolean enable) {}

        @Override
        public void request(int count) {}

        @Override
        public void disableAutoInboundFlowControl() {}
    }
}
