package org.pdtoolkit.tools.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.wire.eraftpb.ConfChangeType;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.pdpb.ChangePeer;
import org.pdtoolkit.wire.pdpb.ChangePeerV2;
import org.pdtoolkit.wire.pdpb.Merge;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.SplitID;
import org.pdtoolkit.wire.pdpb.StoreStats;
import org.pdtoolkit.wire.pdpb.TransferLeader;

class SimClusterTest {
    /** Records the requests sent to PD. */
    private static final class RecordingPd implements SimCluster.Pd {
        private final List<Long> reported = new ArrayList<>();
        private final List<List<ByteString>> splits = new ArrayList<>();
        private boolean busy;

        @Override
        public boolean report(SimRegion region) {
            return !busy && reported.add(region.id);
        }

        @Override
        public void askSplit(SimRegion region, List<ByteString> keys) {
            splits.add(keys);
        }

        @Override
        public void reportSplit(List<Region> regions) {
            // Not recorded: the region heartbeats that follow a split carry the same information.
        }
    }

    private final RecordingPd pd = new RecordingPd();
    private final SimCluster world = new SimCluster(new SimCluster.Load(96, 0), pd);

    @BeforeEach
    void fourStores() {
        for (int store = 1; store <= 4; store++) {
            world.add(new SimStore(store, store, 100_000));
        }
    }

    @Test
    void aHotSpotLoadsOnlyItsRegionWhichDoesNotGrow() {
        SimRegion low = region(1, "", "k500000000000", 10);
        SimRegion high = region(2, "k500000000000", "", 10);
        world.add(low);
        world.add(high);
        world.tick(1_000);
        world.applyLoad(List.of(new HotSpots.Spot(0.75, 8, 3)), 3_000);
        assertEquals(List.of(0.0, 0.0), List.of(low.written, low.read));
        assertEquals(List.of(16.0, 6.0, 10.0), List.of(high.written, high.read, high.sizeMib));
    }

    @Test
    void tidbHotSpotsAndSplitsIgnoreTheBoundariesOfKeyspaces() {
        ByteString table103 = KeyFormat.TIDB.at(0.4);
        SimRegion first = region(1, "", "r", 10);
        SimRegion low = region(2, ByteString.copyFromUtf8("r"), table103, 10);
        SimRegion high = region(3, table103, ByteString.copyFromUtf8("x"), 10);
        SimRegion last = region(4, "x", "", 10);
        world.tick(1_000);
        world.applyLoad(
                List.of(new HotSpots.Spot(0.1, 1, 0), new HotSpots.Spot(0.75, 8, 0)), 2_000);
        assertEquals(
                List.of(0.0, 1.0, 8.0, 0.0),
                List.of(first.written, low.written, high.written, last.written));
        world.splitRegionAt(0.1);
        assertEquals(List.of(List.of(KeyFormat.TIDB.at(0.2))), pd.splits);
    }

    @Test
    void aFileMovesTheHotSpotAndAnInvalidOneIsReportedOnce(@TempDir Path dir) throws IOException {
        HotSpots spots = new HotSpots(false);
        List<String> warnings = new ArrayList<>();
        for (String text : List.of("0.1", "\ufeff0.25\r\n", "", "1.5", "1.5")) {
            Files.writeString(dir.resolve("hot-write"), text);
            spots.readFiles(dir, warnings::add);
        }
        assertEquals(List.of(new HotSpots.Spot(0.25, 8, 0)), spots.at(0));
        assertEquals(1, warnings.size(), warnings.toString());
        Files.delete(dir.resolve("hot-write"));
        spots.readFiles(dir, warnings::add);
        assertEquals(List.of(), spots.at(0));
    }

    @Test
    void tidbKeysAscendAndEveryRangeCanBeSplit() {
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        for (int i = 0; i < 39; i++) {
            ByteString start = KeyFormat.TIDB.boundary(i, 40);
            ByteString end = KeyFormat.TIDB.boundary(i + 1, 40);
            ByteString middle = KeyFormat.between(start, end);
            assertEquals(KeyFormat.TIDB.boundary(2 * i + 1, 80), middle);
            assertTrue(order.compare(start, middle) < 0 && order.compare(middle, end) < 0);
        }
    }

    private SimRegion region(long id, String start, String end, double sizeMib) {
        return region(id, ByteString.copyFromUtf8(start), ByteString.copyFromUtf8(end), sizeMib);
    }

    private SimRegion region(long id, ByteString start, ByteString end, double sizeMib) {
        Region.Builder meta =
                Region.newBuilder()
                        .setId(id)
                        .setStartKey(start)
                        .setEndKey(end)
                        .setRegionEpoch(RegionEpoch.newBuilder().setVersion(5).setConfVer(3));
        for (long store = 1; store <= 3; store++) {
            meta.addPeers(Peer.newBuilder().setId(id * 10 + store).setStoreId(store));
        }
        SimRegion region = new SimRegion(meta.build(), id * 10 + 1, sizeMib);
        world.add(region);
        return region;
    }

    private static RegionHeartbeatResponse.Builder order(SimRegion region) {
        return RegionHeartbeatResponse.newBuilder()
                .setRegionId(region.id)
                .setRegionEpoch(region.epoch());
    }

    private static String roles(SimRegion region) {
        return region.peers().stream()
                .map(peer -> peer.getStoreId() + ":" + peer.getRole())
                .collect(Collectors.joining(" "));
    }

    /** Parses changes such as {@code add4 learner1 remove2}. */
    private static ChangePeerV2 changes(String text) {
        ChangePeerV2.Builder changes = ChangePeerV2.newBuilder();
        for (String word : Arrays.asList(text.split(" ", -1))) {
            if (word.isEmpty()) {
                continue;
            }
            long store = word.charAt(word.length() - 1) - '0';
            ConfChangeType type =
                    switch (word.substring(0, word.length() - 1)) {
                        case "add" -> ConfChangeType.AddNode;
                        case "learner" -> ConfChangeType.AddLearnerNode;
                        default -> ConfChangeType.RemoveNode;
                    };
            changes.addChanges(
                    ChangePeer.newBuilder()
                            .setChangeType(type)
                            .setPeer(Peer.newBuilder().setId(10 + store).setStoreId(store)));
        }
        return changes.build();
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    CHANGES       | PEERS                                        | CONF_VER
                    learner4      | 1:Voter 2:Voter 3:Voter 4:Learner            | 4
                    remove2       | 1:Voter 3:Voter                              | 4
                    add4 learner2 | 1:Voter 2:DemotingVoter 3:Voter 4:IncomingVoter | 5
                    # the leader never removes itself
                    remove1       | 1:Voter 2:Voter 3:Voter                      | 3
                    # there is no joint state to leave
                    ''            | 1:Voter 2:Voter 3:Voter                      | 3
                    """)
    void peersChangeAsInTikv(String changes, String peers, long confVer) {
        SimRegion region = region(1, "", "", 10);
        world.execute(order(region).setChangePeerV2(changes(changes)).build(), 0);
        assertEquals(peers, roles(region));
        assertEquals(confVer, region.confVer);
    }

    @Test
    void theJointStateIsLeftByAnEmptyChange() {
        SimRegion region = region(1, "", "", 10);
        world.execute(order(region).setChangePeerV2(changes("add4 learner2")).build(), 0);
        world.execute(order(region).setChangePeerV2(changes("")).build(), 0);
        assertEquals("1:Voter 2:Learner 3:Voter 4:Voter", roles(region));
        assertEquals(7, region.confVer);
    }

    @Test
    void aCommandForAnOlderEpochIsIgnored() {
        SimRegion region = region(1, "", "", 10);
        RegionHeartbeatResponse late = order(region).setChangePeerV2(changes("remove2")).build();
        region.version++;
        world.execute(late, 0);
        assertEquals(3, region.peers().size());
    }

    @Test
    void aNewPeerIsPendingUntilItHasTheData() {
        SimRegion region = region(1, "", "", 50);
        world.execute(order(region).setChangePeerV2(changes("learner4")).build(), 1_000);
        assertEquals(List.of(4L), region.pending().stream().map(Peer::getStoreId).toList());
        world.tick(1_499);
        assertEquals(1, region.pending().size());
        world.tick(1_500);
        assertEquals(0, region.pending().size());
    }

    @Test
    void aLargeRegionAsksToBeSplitAndKeepsItsLastPart() {
        SimRegion region = region(1, "", "", 100);
        world.tick(1);
        world.tick(2);
        assertEquals(1, pd.splits.size());
        SplitID ids =
                SplitID.newBuilder()
                        .setNewRegionId(2)
                        .addAllNewPeerIds(List.of(21L, 22L, 23L))
                        .build();
        world.splitGranted(region, pd.splits.get(0), List.of(ids));
        List<SimRegion> regions = List.copyOf(world.regions());
        assertEquals(List.of(2L, 1L), regions.stream().map(each -> each.id).toList());
        assertEquals(regions.get(0).endKey, regions.get(1).startKey);
        assertEquals(6, regions.get(0).version);
        assertEquals(21, regions.get(0).leader().getId());
        assertEquals(50, region.sizeMib);
    }

    @Test
    void aMergedRegionIsGoneAndItsNeighbourHasItsKeys() {
        SimRegion left = region(1, "", "k", 1);
        SimRegion right = region(2, "k", "", 10);
        world.execute(order(left).setMerge(Merge.newBuilder().setTarget(right.meta())).build(), 0);
        assertEquals(List.of(right), List.copyOf(world.regions()));
        assertEquals(ByteString.EMPTY, right.startKey);
        assertEquals(6, right.version);
        assertEquals(1, world.stats.merges);
    }

    @Test
    void anotherPeerLeadsWhenTheLeadersStoreIsGone() {
        SimRegion region = region(1, "", "", 10);
        world.store(1).stoppedAt = 1_000;
        world.tick(10_999);
        assertEquals(1, region.leader().getStoreId());
        world.tick(11_000);
        assertEquals(3, region.leader().getStoreId());
        assertEquals(List.of(1L), pd.reported);
    }

    @Test
    void aQuickRestartStillCostsAnElection() {
        SimRegion region = region(1, "", "", 10);
        assertEquals(1, world.stop(world.store(1), 1_000));
        world.restart(world.store(1), 2_000);

        world.tick(10_999);
        assertFalse(world.isAvailable(region));
        world.tick(11_000);
        assertTrue(world.isAvailable(region));
        assertEquals(7, region.term);
        assertEquals(0, world.stats.quorumLosses);
    }

    @Test
    void aStoppedPeerIsPendingOnlyAfterALeaderChangeOrALongLag() {
        SimRegion moved = region(1, "", "a", 10);
        SimRegion written = region(2, "a", "", 10);
        world.stop(world.store(3), 1_000);
        written.write(70);
        assertEquals(List.of(), moved.pending());
        assertEquals(List.of(), written.pending());

        moved.lead(12);
        written.write(10);
        assertEquals(List.of(moved.peerOnStore(3)), moved.pending());
        assertEquals(List.of(written.peerOnStore(3)), written.pending());

        world.restart(world.store(3), 2_000);
        assertEquals(3_800, world.store(3).busyUntil, 1, "1 s to start, and 80 MiB at 100 MiB/s");
        world.tick(3_700);
        assertEquals(List.of(1L), pd.reported);
        world.tick(3_801);
        assertEquals(List.of(1L, 2L), pd.reported);
        assertEquals(List.of(), written.pending());
    }

    @ParameterizedTest
    @CsvSource({"2500, 1", "3500, 0"})
    void stoppingASecondStoreBeforeTheFirstHasCaughtUpCostsTheQuorum(long at, long losses) {
        region(1, "", "", 10);
        world.stop(world.store(2), 1_000);
        world.restart(world.store(2), 2_000);
        world.tick(at);

        world.stop(world.store(3), at);
        world.tick(at + 100);

        assertEquals(losses, world.stats.quorumLosses);
    }

    @Test
    void unsentHeartbeatIsRetried() {
        region(1, "", "", 10);
        world.store(1).stoppedAt = 1_000;
        pd.busy = true;
        world.tick(11_000);
        assertEquals(11_000, world.stats.sendFailedAt);
        pd.busy = false;
        world.tick(11_100);
        assertEquals(List.of(1L), pd.reported);
        world.tick(11_200);
        assertEquals(List.of(1L), pd.reported);
    }

    @Test
    void regionsReportOnceAMinuteAndNotAllAtOnce() {
        for (int id = 1; id <= 100; id++) {
            region(id, String.format("%03d", id), String.format("%03d", id + 1), 10);
        }
        world.reportAll();
        assertFalse(world.allReported());
        world.tick(1_000_000);
        assertFalse(world.allReported(), "PD has answered no store yet");
        world.stores().forEach(store -> store.acknowledged = true);
        assertTrue(world.allReported());
        assertEquals(100, pd.reported.size());
        for (int second = 1; second <= 30; second++) {
            world.tick(1_000_000 + second * 1_000);
        }
        assertEquals(150, pd.reported.size(), 5);
        world.tick(1_060_000);
        assertEquals(200, pd.reported.size());
    }

    @Test
    void reconnectOnlyRestartsTheHeartbeatTimers() {
        SimRegion changed = region(1, "", "a", 10);
        region(2, "a", "", 10);
        world.reportAll();
        world.tick(1_000_000);
        pd.reported.clear();

        world.reconnected(world.store(1), 1_050_000);
        world.reconnected(world.store(1), 1_100_000);
        world.execute(order(changed).setChangePeerV2(changes("remove2")).build(), 1_100_000);
        world.tick(1_109_999);
        assertEquals(List.of(1L), pd.reported);

        world.tick(1_110_000);
        assertTrue(pd.reported.contains(2L), "a running timer is not restarted");
    }

    @Test
    void aHibernatedRegionReportsAfterAReconnectAndEverySixMinutes() {
        region(1, "", "", 10);
        world.hibernates = true;
        world.reportAll();
        world.tick(1_000_000);
        world.tick(1_359_000);
        assertEquals(1, pd.reported.size());
        world.tick(1_360_000);
        assertEquals(2, pd.reported.size());

        world.reconnected(world.store(1), 1_400_000);
        world.tick(1_459_000);
        assertEquals(2, pd.reported.size());
        world.tick(1_460_000);
        world.tick(1_600_000);
        assertEquals(3, pd.reported.size());
    }

    @Test
    void aStalledStoreSendsSubstituteHeartbeatsForFiveMinutes() {
        SimRegion region = region(1, "", "", 10);
        SimStore store = world.store(2);
        world.heartbeats.stores(0, 1_000);
        store.written = 1;
        store.stalledAt = 0;
        assertEquals(0, world.heartbeats.stores(0, 1_020).get(store).getBytesWritten());

        StoreStats last = world.heartbeats.stores(0, 1_300).get(store);
        assertTrue(last.getIsBusy());
        assertEquals(100, last.getSlowScore());
        assertEquals(1_000, last.getInterval().getStartTimestamp());
        assertFalse(world.isPeerAlive(region, region.peerOnStore(2)));
        assertFalse(world.heartbeats.stores(0, 1_301).containsKey(store));
    }

    @Test
    void whatPdHasChangedIsReportedAtOnce() {
        SimRegion region = region(1, "", "", 10);
        world.execute(order(region).setChangePeerV2(changes("remove2")).build(), 0);
        assertEquals(List.of(1L), pd.reported);
    }

    @Test
    void storeWritesAreTheSumOfItsPeers() {
        SimCluster busy = new SimCluster(new SimCluster.Load(96, 4), pd);
        for (int store = 1; store <= 4; store++) {
            busy.add(new SimStore(store, store, 100_000));
        }
        SimRegion region = region(2, "", "", 10);
        busy.add(region);
        busy.tick(1_000);
        busy.tick(2_000);
        assertTrue(region.sizeMib > 10);
        for (long store = 1; store <= 3; store++) {
            assertEquals(region.sizeMib - 10, busy.store(store).written, 1e-6);
        }
        assertEquals(0, busy.store(4).written);
    }

    @Test
    void aLargeClusterReportsEachRegionOnceAMinuteAndLosesNoWrites() {
        int count = 10_000;
        SimCluster busy = new SimCluster(new SimCluster.Load(96, 100), pd);
        world.stores().forEach(busy::add);
        for (int i = 0; i < count; i++) {
            String start = KeyFormat.DECIMAL.boundary(i, count).toStringUtf8();
            busy.add(
                    region(
                            i + 1,
                            start,
                            KeyFormat.DECIMAL.boundary(i + 1, count).toStringUtf8(),
                            0));
        }
        for (long now = 100; now <= 1_000; now += 100) {
            busy.tick(now);
        }
        pd.reported.clear();
        for (long now = 1_100; now <= 61_000; now += 100) {
            busy.tick(now);
        }
        assertEquals(count, pd.reported.size());
        assertEquals(count, pd.reported.stream().distinct().count());
        // Each region may lack the writes of one sweep, which takes half a second.
        assertEquals(6_090, busy.regions().stream().mapToDouble(r -> r.sizeMib).sum(), 50);
    }

    @Test
    void theListenerGetsTheIdOfEachNewRegionAndPeerOnce() {
        List<Long> ids = new ArrayList<>();
        world.onNewId(ids::add);
        SimRegion region = region(1, "", "", 10);
        world.splitRegionAt(1);
        SplitID granted =
                SplitID.newBuilder()
                        .setNewRegionId(20)
                        .addAllNewPeerIds(List.of(21L, 22L, 23L))
                        .build();
        world.splitGranted(region, pd.splits.get(0), List.of(granted));
        world.execute(order(region).setChangePeerV2(changes("learner4")).build(), 0);
        world.execute(order(region).setChangePeerV2(changes("add4")).build(), 0);
        assertEquals(List.of(20L, 21L, 22L, 23L, 14L), ids);
    }

    @Test
    void everyCommandCountsWhetherItFitsOrNot() {
        SimRegion region = region(1, "", "", 10);
        RegionHeartbeatResponse order = order(region).setChangePeerV2(changes("remove2")).build();
        world.execute(order, 0);
        world.execute(order, 0);
        assertEquals(2, world.stats.commands);
        assertEquals(1, world.stats.peersRemoved);
    }

    @Test
    void nobodyLeadsWithoutAMajority() {
        SimRegion region = region(1, "", "", 10);
        world.store(1).stoppedAt = 0;
        world.store(2).stoppedAt = 0;
        world.tick(20_000);
        assertEquals(1, region.leader().getStoreId());
        assertEquals(List.of(), pd.reported);
    }

    @Test
    void leadershipMovesOnlyToAPeerWithAllData() {
        SimRegion region = region(1, "", "", 10);
        Peer follower = region.peerOnStore(2);
        TransferLeader transfer = TransferLeader.newBuilder().setPeer(follower).build();
        world.execute(order(region).setTransferLeader(transfer).build(), 0);
        assertEquals(2, region.leader().getStoreId());
        assertEquals(1, world.stats.leadersMoved);
    }

    @Test
    void aRestartedTiflashTakesQueriesOnlyAfterItsStart() {
        SimStore store = new SimStore(99, 99, 100_000);
        store.tiflash = true;
        store.startMillis = 15_000;
        world.add(store);
        world.stop(store, 1_000);
        assertFalse(store.takesQueries(1_000));
        world.restart(store, 2_000);
        assertFalse(store.takesQueries(16_999));
        assertTrue(store.takesQueries(17_000));
    }
}
