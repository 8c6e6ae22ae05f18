package org.pdtoolkit.tests.bench;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tools.simulator.OperatedRegion;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.TimeInterval;

/**
 * Sends region heartbeats at an even rate and in scattered order, on one stream per store, and each
 * store's own heartbeat every ten seconds. The stores follow the leader. They execute each step of
 * an operator at once, and report the result.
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
    private final Queue<RegionHeartbeatResponse> commands = new ConcurrentLinkedQueue<>();

    /** The regions that have received a command, by position. Used only by {@link #thread}. */
    private final Map<Integer, OperatedRegion> operated = new HashMap<>();

    /** The peers that operators have added and removed, by store. */
    private final Map<Long, Long> added = new ConcurrentHashMap<>();

    private final Map<Long, Long> removed = new ConcurrentHashMap<>();
    private volatile int stores;
    private PDGrpc.PDStub leader;
    private PDGrpc.PDStub regionCalls;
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
        stores = loader.stores();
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

    /** Starts further stores, which have no regions. */
    void addStores(int count) {
        for (int i = 0; i < count; i++) {
            loader.register(stores + i);
        }
        stores += count;
    }

    /** Returns the number of peers that operators have added to some stores. */
    long peersAdded(LongPredicate onStore) {
        return sum(added, onStore);
    }

    long peersRemoved(LongPredicate onStore) {
        return sum(removed, onStore);
    }

    private static long sum(Map<Long, Long> byStore, LongPredicate onStore) {
        return byStore.entrySet().stream()
                .filter(store -> onStore.test(store.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private void run() {
        long began = System.nanoTime();
        long regions = 0;
        double storesDueMillis = 0;
        int nextStore = 0;
        while (running) {
            boolean connected = !broken.get() || connect();
            double millis = Timing.millisSince(began);
            int pass = 1 + (int) (regions / loader.regions());
            for (; regions < millis * perSecond / 1_000; regions++) {
                if (connected) {
                    int index = (int) (regions % loader.regions() * STRIDE % loader.regions());
                    send(heartbeat(index, 1 + (int) (regions / loader.regions())));
                }
            }
            for (int left = commands.size(); connected && left > 0; left--) {
                execute(commands.remove(), pass);
            }
            while (storesDueMillis < millis) {
                storesDueMillis += (double) RegionLoader.STORE_HEARTBEAT_MILLIS / stores;
                if (connected && nextStore + 1 != lostStore) {
                    leader.storeHeartbeat(
                            loader.storeHeartbeat(nextStore),
                            new Responses<>(response -> {}, broken));
                }
                nextStore = (nextStore + 1) % stores;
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
        regionCalls = PDGrpc.newStub(endpoints.channel(url));
        return true;
    }

    private void disconnect() {
        streams.forEach(stream -> stream.cancel("the store disconnects", null));
        streams.clear();
    }

    private RegionHeartbeatRequest.Builder heartbeat(int index, int pass) {
        RegionHeartbeatRequest.Builder heartbeat = loader.heartbeat(index, pass);
        OperatedRegion changed = operated.isEmpty() ? null : operated.get(index);
        if (changed != null) {
            changed.describe(heartbeat);
        }
        long now = System.currentTimeMillis() / 1_000;
        heartbeat.setInterval(
                TimeInterval.newBuilder()
                        .setStartTimestamp(now - INTERVAL_SECONDS)
                        .setEndTimestamp(now));
        if (lostStore != 0) {
            reportLoss(heartbeat);
        }
        return heartbeat;
    }

    private void send(RegionHeartbeatRequest.Builder heartbeat) {
        int store = (int) heartbeat.getLeader().getStoreId();
        while (streams.size() < store) {
            streams.add(
                    (ClientCallStreamObserver<RegionHeartbeatRequest>)
                            regionCalls.regionHeartbeat(new Responses<>(commands::add, broken)));
        }
        ClientCallStreamObserver<RegionHeartbeatRequest> stream = streams.get(store - 1);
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

    private void execute(RegionHeartbeatResponse command, int pass) {
        if (command.getRegionId() == 0) {
            return; // A keepalive.
        }
        int index = RegionLoader.index(command.getRegionId());
        // From the heartbeat, because a lost store's regions have elected another leader.
        OperatedRegion region = new OperatedRegion(heartbeat(index, pass));
        List<Long> before = region.stores();
        if (!region.execute(command)) {
            return;
        }
        operated.put(index, region);
        List<Long> after = region.stores();
        after.stream()
                .filter(id -> !before.contains(id))
                .forEach(id -> added.merge(id, 1L, Long::sum));
        before.stream()
                .filter(id -> !after.contains(id))
                .forEach(id -> removed.merge(id, 1L, Long::sum));
        send(heartbeat(index, pass));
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
