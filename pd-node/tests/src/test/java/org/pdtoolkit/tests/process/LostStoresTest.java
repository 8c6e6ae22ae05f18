package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.PeerRole;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.GetAllStoresRequest;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.Region;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ScanRegionsRequest;

/** Tests unsafe recovery with pdctl after most stores are permanently lost. */
class LostStoresTest {
    private static final int REGIONS = 3;
    private static final long PAUSE_NANOS = 200_000_000;

    @TempDir Path directory;

    private ProcessCluster cluster;
    private NodeProcess stores;

    private void start(int members, int storeCount, int heartbeatSeconds) {
        Pdctl.assumePackaged();
        cluster = new ProcessCluster(ClusterSpec.of(members, directory));
        cluster.start();
        cluster.awaitLeader();
        stores =
                cluster.addStores(
                        "--stores=" + storeCount,
                        "--regions=" + REGIONS,
                        "--region-mib=1",
                        "--write-mib=0",
                        "--heartbeat=" + heartbeatSeconds,
                        "--region-heartbeat=2",
                        "--dir=" + directory);
        stores.start();
        String joined = "all " + storeCount + " stores have joined";
        Await.until(joined, () -> stores.output().contains(joined));
        assertEquals(storeCount, stores().split("\"Up\"", -1).length - 1, stores());
        assertTrue(regions().size() >= REGIONS, () -> "" + regions());
    }

    @AfterEach
    void stop() {
        if (stores != null) {
            stores.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    private PDGrpc.PDBlockingStub leader() {
        String url = cluster.leaderUrl();
        return PDGrpc.newBlockingStub(cluster.endpoints().channel(url));
    }

    private RequestHeader header() {
        GetMembersResponse members = cluster.endpoints().awaitMembers(cluster.leaderUrl());
        return RequestHeader.newBuilder().setClusterId(members.getHeader().getClusterId()).build();
    }

    private List<Region> regions() {
        return leader().scanRegions(ScanRegionsRequest.newBuilder().setHeader(header()).build())
                .getRegionsList();
    }

    /** Maps the id of each store that PD has not removed to its number in the store simulator. */
    private Map<Long, Integer> numbers() {
        GetAllStoresRequest request =
                GetAllStoresRequest.newBuilder()
                        .setHeader(header())
                        .setExcludeTombstoneStores(true)
                        .build();
        Map<Long, Integer> numbers = new TreeMap<>();
        for (Store store : leader().getAllStores(request).getStoresList()) {
            String address = store.getAddress();
            numbers.put(store.getId(), address.charAt(address.indexOf(':') - 1) - '0');
        }
        return numbers;
    }

    /**
     * Returns the store numbers of a region's voters, such as {@code 1 3}, with ? for a removed
     * store.
     */
    private static String voters(Region region, Map<Long, Integer> numbers) {
        return region.getRegion().getPeersList().stream()
                .filter(peer -> peer.getRole() == PeerRole.Voter)
                .map(Peer::getStoreId)
                .map(id -> numbers.containsKey(id) ? numbers.get(id).toString() : "?")
                .sorted()
                .collect(Collectors.joining(" "));
    }

    /** Returns whether the regions cover all keys and each has its replicas on the given stores. */
    private boolean replicatedOn(String wanted) {
        Map<Long, Integer> numbers = numbers();
        ByteString end = ByteString.EMPTY;
        for (Region region : regions()) {
            boolean fine =
                    region.getRegion().getStartKey().equals(end)
                            && voters(region, numbers).equals(wanted)
                            && region.getRegion().getPeersCount() == 3
                            && region.getPendingPeersCount() == 0
                            && numbers.containsKey(region.getLeader().getStoreId());
            if (!fine) {
                return false;
            }
            end = region.getRegion().getEndKey();
        }
        return end.isEmpty();
    }

    private Path stopped(int store) {
        return directory.resolve("store-" + store + ".stopped");
    }

    private String ids(int... wanted) {
        return numbers().entrySet().stream()
                .filter(entry -> contains(wanted, entry.getValue()))
                .map(entry -> entry.getKey().toString())
                .collect(Collectors.joining(","));
    }

    private static boolean contains(int[] numbers, int number) {
        for (int each : numbers) {
            if (each == number) {
                return true;
            }
        }
        return false;
    }

    private String pdctl(String... words) {
        return Pdctl.run(cluster, words);
    }

    /**
     * Waits until {@code count} stores are Disconnected. PD rejects unsafe recovery while the
     * failed stores still count as connected.
     */
    private void awaitDisconnected(int count) {
        Await.value(
                count + " disconnected stores",
                Duration.ofNanos(PAUSE_NANOS),
                this::stores,
                stores -> stores.split("\"Disconnected\"", -1).length == 1 + count);
    }

    private String stores() {
        String url = cluster.leaderUrl() + "/pd/api/v1/stores";
        try (InputStream answer = URI.create(url).toURL().openStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private void removeFailedStores(String ids) {
        String answer = pdctl("unsafe", "remove-failed-stores", ids);
        assertEquals('0', answer.charAt(0), answer);
    }

    private void awaitRecovery(String text) {
        Await.until(
                "\"" + text + "\" in the recovery progress",
                () -> pdctl("unsafe", "remove-failed-stores", "show").contains(text));
    }

    @Test
    void aClusterRecoversFromItsOnlyRemainingStore() throws IOException {
        start(1, 3, 1);
        String lost = ids(2, 3);
        Files.createFile(stopped(2));
        Files.createFile(stopped(3));
        String refused = pdctl("unsafe", "remove-failed-stores", lost);
        assertTrue(refused.contains("is up and connected"), refused);
        assertNotEquals('0', refused.charAt(0));
        awaitDisconnected(2);
        removeFailedStores(lost);
        awaitRecovery("Unsafe recovery Finished");
        Map<Long, Integer> left = numbers();
        assertEquals(List.of(1), List.copyOf(left.values()));
        for (Region region : regions()) {
            assertEquals("1", voters(region, left));
            assertTrue(left.containsKey(region.getLeader().getStoreId()));
        }
        Files.delete(stopped(2));
        Files.delete(stopped(3));
        Await.until("three replicas of each region", () -> replicatedOn("1 2 3"));
    }

    /**
     * The new PD leader does not know about the unsafe recovery in progress, so the administrator
     * must be able to start it again.
     */
    @Test
    @Tag("long")
    void recoveryCanBeRepeatedAfterThePdLeaderIsKilled() throws IOException {
        start(3, 4, 10);
        String lost = ids(1, 2);
        Files.createFile(stopped(1));
        Files.createFile(stopped(2));
        awaitDisconnected(2);
        removeFailedStores(lost);
        awaitRecovery("force leader on regions");
        cluster.node(cluster.awaitLeader()).kill();
        cluster.awaitLeader();
        awaitRecovery("No on-going recovery");
        Map<Long, Integer> left = numbers();
        assertTrue(
                regions().stream().anyMatch(region -> voters(region, left).endsWith("? ?")),
                "nothing left to recover");
        removeFailedStores(lost);
        awaitRecovery("Unsafe recovery Finished");
        Files.delete(stopped(1));
        Await.until("three replicas of each region", () -> replicatedOn("1 3 4"));
    }
}
