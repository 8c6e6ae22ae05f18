package org.pdtoolkit.tests.bench;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.TimeInterval;

/**
 * Sends region heartbeats at an even rate and in scattered order, on one stream per store, and each
 * store's own heartbeat every ten seconds. The stores follow the leader, and execute no operators.
 */
final class SteadyHeartbeats implements AutoCloseable {
    private static final long TICK_NANOS = 2_000_000;
    private static final long RECONNECT_NANOS = 500_000_000;
    private static final int INTERVAL_SECONDS = 60;

    /**
     * A prime above any number of regions, so that its multiples visit each region once per pass.
     */
    private static final long STRIDE = 2_654_435_761L;

    private final PdEndpoints endpoints;

    /** For store heartbeats. A real store's never wait behind the regions of all other stores. */
    private final PdEndpoints storeEndpoints;

    private final RegionLoader loader;
    private final double perSecond;
    private final Thread thread = new Thread(this::run, "steady-heartbeats");
    private final List<ClientCallStreamObserver<RegionHeartbeatRequest>> streams =
            new ArrayList<>();
    private final AtomicLong sent = new AtomicLong();
    private final Set<Long> repaired = ConcurrentHashMap.newKeySet();
    private PDGrpc.PDStub leader;
    private volatile AtomicBoolean broken = new AtomicBoolean(true);
    private volatile boolean running = true;
    private volatile long lostStore;
    private volatile long lostAtNanos;

    SteadyHeartbeats(
            PdEndpoints endpoints,
            PdEndpoints storeEndpoints,
            RegionLoader loader,
            double perSecond) {
        this.endpoints = endpoints;
        this.storeEndpoints = storeEndpoints;
        this.loader = loader;
        this.perSecond = perSecond;
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns the number of heartbeats sent. Those that flow control held back are left out. */
    long sent() {
        return sent.get();
    }

    /** Stops a store. Other stores lead its regions, and report its peers as down. */
    void lose(long storeId) {
        lostAtNanos = System.nanoTime();
        lostStore = storeId;
    }

    /** Returns the number of the lost store's regions that received a peer change. */
    int repairsStarted() {
        return repaired.size();
    }

    private void run() {
        long began = System.nanoTime();
        long regions = 0;
        long stores = 0;
        while (running) {
            boolean connected = !broken.get() || connect();
            double millis = Timing.millisSince(began);
            for (; regions < millis * perSecond / 1_000; regions++) {
                if (connected) {
                    sendRegion(regions);
                }
            }
            for (;
                    stores < millis * loader.stores() / RegionLoader.STORE_HEARTBEAT_MILLIS;
                    stores++) {
                int index = (int) (stores % loader.stores());
                if (connected && index + 1 != lostStore) {
                    leader.storeHeartbeat(
                            loader.storeHeartbeat(index), new Responses<>(response -> {}, broken));
                }
            }
            LockSupport.parkNanos(connected ? TICK_NANOS : RECONNECT_NANOS);
        }
        disconnect();
    }

    private boolean connect() {
        disconnect();
        LockSupport.parkNanos(RECONNECT_NANOS);
        String url = endpoints.servingLeader().map(member -> member.getClientUrls(0)).orElse(null);
        if (url == null) {
            return false;
        }
        broken = new AtomicBoolean();
        leader = PDGrpc.newStub(storeEndpoints.channel(url));
        PDGrpc.PDStub regions = PDGrpc.newStub(endpoints.channel(url));
        for (int i = 0; i < loader.stores(); i++) {
            streams.add(
                    (ClientCallStreamObserver<RegionHeartbeatRequest>)
                            regions.regionHeartbeat(new Responses<>(this::onCommand, broken)));
        }
        return true;
    }

    private void disconnect() {
        streams.forEach(stream -> stream.cancel("the store disconnects", null));
        streams.clear();
    }

    private void sendRegion(long number) {
        int index = (int) (number % loader.regions() * STRIDE % loader.regions());
        RegionHeartbeatRequest.Builder heartbeat =
                loader.heartbeat(index, 1 + (int) (number / loader.regions()));
        long now = System.currentTimeMillis() / 1_000;
        heartbeat.setInterval(
                TimeInterval.newBuilder()
                        .setStartTimestamp(now - INTERVAL_SECONDS)
                        .setEndTimestamp(now));
        if (lostStore != 0) {
            reportLoss(heartbeat);
        }
        ClientCallStreamObserver<RegionHeartbeatRequest> stream =
                streams.get((int) heartbeat.getLeader().getStoreId() - 1);
        if (stream.isReady()) {
            stream.onNext(heartbeat.build());
            sent.incrementAndGet();
        }
    }

    private void reportLoss(RegionHeartbeatRequest.Builder heartbeat) {
        for (Peer peer : heartbeat.getRegion().getPeersList()) {
            if (peer.getStoreId() == lostStore) {
                heartbeat
                        .addDownPeersBuilder()
                        .setPeer(peer)
                        .setDownSeconds((long) Timing.millisSince(lostAtNanos) / 1_000);
            } else if (heartbeat.getLeader().getStoreId() == lostStore) {
                heartbeat.setLeader(peer).setTerm(heartbeat.getTerm() + 1);
            }
        }
    }

    private void onCommand(RegionHeartbeatResponse command) {
        if (lostStore != 0
                && (command.hasChangePeer() || command.hasChangePeerV2())
                && loader
                        .heartbeat(RegionLoader.index(command.getRegionId()))
                        .getRegion()
                        .getPeersList()
                        .stream()
                        .anyMatch(peer -> peer.getStoreId() == lostStore)) {
            repaired.add(command.getRegionId());
        }
    }

    @Override
    public void close() {
        running = false;
    }

    /** Receives the responses of a call. A failure makes all stores look for the leader again. */
    private record Responses<T>(Consumer<T> consumer, AtomicBoolean broken)
            implements StreamObserver<T> {
        @Override
        public void onNext(T response) {
            consumer.accept(response);
        }

        @Override
        public void onError(Throwable failure) {
            broken.set(true);
        }

        @Override
        public void onCompleted() {}
    }
}
