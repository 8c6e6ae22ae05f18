package org.pdtoolkit.pdapi.grpc.region;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.region.IndexThreads;
import org.pdtoolkit.cluster.region.RegionCodec;
import org.pdtoolkit.cluster.region.RegionPersister;
import org.pdtoolkit.cluster.region.RegionSyncBuffer;
import org.pdtoolkit.cluster.support.ManualClock;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.port.PortLimits;
import org.pdtoolkit.net.port.PortServices;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.placement.ClusterListener;
import org.pdtoolkit.placement.cluster.RunningCluster;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.support.RegionFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.RegionKeys;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.SyncRegionRequest;
import org.pdtoolkit.wire.pdpb.SyncRegionResponse;

/**
 * The parts of a member that store, cache and sync regions, as a program for {@link SmallHeapTest}.
 * It reads commands from standard input, and prints one line for each.
 */
final class SmallHeapMember {
    static final String RESULT = "result: ";

    private static final long GARBAGE_BYTES = 16 << 20;

    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final ScriptedPlacement placement = new ScriptedPlacement();
    private volatile SyncCalls leader;

    private SmallHeapMember() {}

    public static void main(String[] port) throws Exception {
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            SmallHeapMember member = new SmallHeapMember();
            member.listen(Integer.parseInt(port[0]));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.split("\t", -1);
                Path directory = Path.of(words[1]);
                String result =
                        words[0].equals("lead")
                                ? member.lead(
                                        directory,
                                        RegionKeys.of(Long.parseLong(words[2])),
                                        Double.parseDouble(words[3]))
                                : member.follow(directory, words[2]);
                System.out.println(RESULT + result);
            }
        } catch (RuntimeException | AssertionError e) {
            e.printStackTrace(System.out);
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    private void listen(int port) {
        PDGrpc.PDImplBase service =
                new PDGrpc.PDImplBase() {
                    @Override
                    public StreamObserver<SyncRegionRequest> syncRegions(
                            StreamObserver<SyncRegionResponse> client) {
                        return new SyncRegionsStream(
                                leader,
                                new PdChecks(placement, placement),
                                (ServerCallStreamObserver<SyncRegionResponse>) client);
                    }
                };
        ClientPort unused =
                ClientPort.start(
                        List.of(new InetSocketAddress("127.0.0.1", port)),
                        Optional.empty(),
                        PortServices.of(
                                List.of(service),
                                call -> CompletableFuture.completedFuture(HttpReply.empty(404))),
                        PortLimits.defaults(),
                        CompletableFuture.completedFuture(null));
    }

    static Region region(RegionKeys keys, int number, long version) {
        // Not in key order, as after many splits.
        long id = 1_000 + 8 * (number * 7_919L % 10_000_019);
        List<Peer> peers =
                IntStream.range(1, 4)
                        .mapToObj(peer -> Peer.voter(id + peer, 1 + (number + peer) % 7))
                        .toList();
        return Region.builder(id)
                .span(new KeySpan(Bytes.wrap(keys.start(number)), Bytes.wrap(keys.end(number))))
                .epoch(version, 5)
                .peers(peers)
                .leader(peers.get(0))
                .reported(true)
                .build();
    }

    /**
     * Takes heartbeats until a share of the heap is in use, and then serves the region sync. Stores
     * the regions in "current", and outdated versions with other keys in "outdated".
     */
    private String lead(Path directory, RegionKeys keys, double share) {
        if (leader != null) {
            leader.stop();
        }
        ScriptedScheduling cluster = new ScriptedScheduling();
        PdChecks checks = new PdChecks(placement, placement);
        leader = new SyncCalls(checks, cluster, new RegionSyncBuffer(), thread);
        long wanted = (long) (Runtime.getRuntime().maxMemory() * share);
        int count = 0;
        for (long left = wanted - liveBytes(); left > wanted / 50; left = wanted - liveBytes()) {
            for (int until = count + (int) (left / (400 + keys.meanBytes())); count < until; ) {
                cluster.submitHeartbeat(region(keys, count++, 3));
            }
        }
        store(directory.resolve("current"), keys, count, 3);
        store(directory.resolve("outdated"), keys.shifted(), count, 2);
        return summary(cluster.regions());
    }

    private static long liveBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    /** Stores regions in no order, with some older records that overlap them, as after a crash. */
    private static void store(Path directory, RegionKeys keys, int count, long version) {
        try (RegionFiles files = new RegionFiles(directory, GARBAGE_BYTES)) {
            List<RegionStore.Write> writes = new ArrayList<>();
            for (long at = 0; at < count; at++) {
                int number = (int) (at * 10_000_019 % count);
                Region region = region(keys, number, version);
                writes.add(write(region));
                if (number % 100 == 0) {
                    Bytes end = Bytes.wrap(keys.end(number + 2));
                    writes.add(
                            write(
                                    Region.builder(region.id() + 7)
                                            .span(new KeySpan(region.startKey(), end))
                                            .epoch(1, 5)
                                            .build()));
                }
                if (writes.size() >= 100 || at == count - 1) {
                    files.write(writes);
                    writes.clear();
                }
            }
        }
    }

    private static RegionStore.Write write(Region region) {
        return new RegionStore.Write(region.id(), Bytes.wrap(RegionCodec.encode(region)));
    }

    /** Starts from a directory and syncs. Returns the summaries of the regions after both steps. */
    private String follow(Path directory, String url) throws Exception {
        placement.serving = false;
        placement.leader = Optional.of(new Member(2, "pd2", List.of(), List.of(url), false));
        try (RegionFiles files = new RegionFiles(directory, GARBAGE_BYTES)) {
            RegionPersister disk = new RegionPersister(files);
            RunningCluster cluster =
                    new RunningCluster(
                            thread::execute,
                            IndexThreads.INSTANCE,
                            new MemoryKv(),
                            new ManualClock(),
                            placement,
                            placement,
                            disk.loaded(),
                            new SplittableRandom(1),
                            List.of(),
                            new Persisting(disk));
            disk.start(cluster::restore);
            Await.until("the load", cluster::hasLoadedRegions);
            String loaded = summary(cluster.regions());
            try (RegionSyncClient sync =
                    new RegionSyncClient(
                            placement,
                            placement,
                            cluster,
                            new RegionSyncBuffer(),
                            "pd1",
                            List.of(),
                            MemberDialer.ofClient(Optional.empty()).connections("test"))) {
                sync.tick(true);
                Await.until("the sync", sync::isInSync);
            }
            disk.stop(Await.MILLIS);
            String synced = summary(cluster.regions());
            // The closed connection may refer to the cache for a moment.
            cluster.adopt(CompletableFuture.completedFuture(new RegionIndex()), none -> {});
            thread.submit(() -> {}).get();
            return loaded + " " + synced;
        }
    }

    /** Returns the number of regions and a checksum of their metadata. */
    private static String summary(RegionReader regions) {
        CRC32C checksum = new CRC32C();
        regions.iterator(KeySpan.ALL)
                .forEachRemaining(region -> checksum.update(RegionCodec.encode(region)));
        return regions.size() + "/" + checksum.getValue();
    }

    private record Persisting(RegionPersister disk) implements ClusterListener {
        @Override
        public void onRegionSynced(RegionChange change) {
            disk.onChange(change);
        }

        @Override
        public void onRegionRemoved(Region region) {
            disk.delete(region);
        }

        @Override
        public void onHeartbeat(RegionChange change) {}

        @Override
        public void onCommand(Command command) {}

        @Override
        public void onStop() {}
    }
}
