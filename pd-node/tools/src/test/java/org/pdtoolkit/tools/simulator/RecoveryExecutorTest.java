package org.pdtoolkit.tools.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.PeerRole;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.pdpb.DemoteFailedVoters;
import org.pdtoolkit.wire.pdpb.ForceLeader;
import org.pdtoolkit.wire.pdpb.PeerReport;
import org.pdtoolkit.wire.pdpb.RecoveryPlan;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.StoreReport;
import org.pdtoolkit.wire.pdpb.TransferLeader;

/**
 * Tests unsafe recovery of regions 1 and 2, which have peers on stores 1, 2 and 3. Only store 1
 * survives.
 */
class RecoveryExecutorTest {
    private static final long NOW = 100_000;

    private final List<Long> heartbeats = new ArrayList<>();
    private final SimCluster world =
            new SimCluster(
                    new SimCluster.Load(96, 0),
                    new SimCluster.Pd() {
                        @Override
                        public boolean report(SimRegion region) {
                            return heartbeats.add(region.id);
                        }

                        @Override
                        public void askSplit(SimRegion region, List<ByteString> keys) {
                            throw new AssertionError("nothing is written");
                        }

                        @Override
                        public void reportSplit(List<Region> regions) {
                            throw new AssertionError("nothing splits");
                        }
                    });

    private final RecoveryExecutor work = new RecoveryExecutor(world);
    private SimRegion first;

    @BeforeEach
    void twoOfThreeStoresAreLost() {
        for (int store = 1; store <= 3; store++) {
            world.add(new SimStore(store, store, 100_000));
        }
        first = region(1, "", "m");
        region(2, "m", "");
        world.store(2).stoppedAt = 0;
        world.store(3).stoppedAt = 0;
        world.tick(NOW);
    }

    private SimRegion region(long id, String start, String end) {
        Region.Builder meta = meta(id, start, end, 3);
        for (long store = 1; store <= 3; store++) {
            meta.addPeers(Peer.newBuilder().setId(id * 10 + store).setStoreId(store));
        }
        SimRegion region = new SimRegion(meta.build(), id * 10 + 2, 10);
        world.add(region);
        return region;
    }

    private static Region.Builder meta(long id, String start, String end, long confVer) {
        return Region.newBuilder()
                .setId(id)
                .setStartKey(ByteString.copyFromUtf8(start))
                .setEndKey(ByteString.copyFromUtf8(end))
                .setRegionEpoch(RegionEpoch.newBuilder().setVersion(5).setConfVer(confVer));
    }

    private StoreReport carryOut(RecoveryPlan.Builder plan) {
        return work.execute(world.store(1), plan.setStep(7).build(), NOW);
    }

    private StoreReport force(long... regions) {
        ForceLeader.Builder force = ForceLeader.newBuilder().addFailedStores(2).addFailedStores(3);
        for (long region : regions) {
            force.addEnterForceLeaders(region);
        }
        return carryOut(RecoveryPlan.newBuilder().setForceLeader(force));
    }

    private static List<Long> forced(StoreReport report) {
        return report.getPeerReportsList().stream()
                .filter(PeerReport::getIsForceLeader)
                .map(peer -> peer.getRegionState().getRegion().getId())
                .toList();
    }

    private static String roles(SimRegion region) {
        return region.peers().stream()
                .map(peer -> peer.getStoreId() + ":" + peer.getRole())
                .collect(Collectors.joining(" "));
    }

    @Test
    void anEmptyPlanAsksForAllPeersWithTheirRaftState() {
        StoreReport report = carryOut(RecoveryPlan.newBuilder());
        assertEquals(7, report.getStep());
        assertEquals(2, report.getPeerReportsCount());
        PeerReport peer = report.getPeerReports(0);
        assertEquals(first.meta(), peer.getRegionState().getRegion());
        assertEquals(first.term, peer.getRaftState().getHardState().getTerm());
        assertEquals(first.lastIndex(), peer.getRaftState().getLastIndex());
        assertEquals(first.lastIndex(), peer.getAppliedIndex());
        assertEquals(List.of(), forced(report));
        assertEquals(List.of(), heartbeats, "nobody leads these regions");
    }

    @Test
    void aPeerThatWaitsForItsDataKnowsNothingOfItsRegion() {
        world.add(new SimStore(4, 4, 100_000));
        first.add(Peer.newBuilder().setId(14).setStoreId(4).build(), NOW + 1);
        StoreReport report = work.execute(world.store(4), RecoveryPlan.getDefaultInstance(), NOW);
        Region known = report.getPeerReports(0).getRegionState().getRegion();
        assertEquals(Region.newBuilder().setId(1).build(), known);
    }

    @Test
    void aForcedLeaderTakesNoOrdersUntilItHasSteppedDown() {
        assertEquals(List.of(1L), forced(force(1)));
        assertEquals(1, first.leader().getStoreId());
        assertEquals(List.of(1L), heartbeats);
        assertFalse(world.isAvailable(first));
        demote();
        assertEquals("1:Voter 2:Learner 3:Learner", roles(first));
        assertEquals(7, first.confVer);
        assertTrue(world.isAvailable(first));
        assertFalse(world.isAvailable(world.region(2)));
    }

    private StoreReport demote() {
        return carryOut(
                RecoveryPlan.newBuilder()
                        .addDemotes(
                                DemoteFailedVoters.newBuilder()
                                        .setRegionId(1)
                                        .addFailedVoters(first.peerOnStore(2))
                                        .addFailedVoters(first.peerOnStore(3))));
    }

    @Test
    void onlyAForcedLeaderDemotes() {
        demote();
        assertEquals("1:Voter 2:Voter 3:Voter", roles(first));
    }

    @Test
    void aLearnerThatLeadsByForceBecomesAVoter() {
        first.role(11, PeerRole.Learner);
        force(1);
        demote();
        assertEquals("1:Voter 2:Learner 3:Learner", roles(first));
    }

    /**
     * Checks that a forced leader steps down by itself. This is needed after a PD leader change,
     * because the new PD leader does not know about the recovery and never ends it.
     */
    @Test
    void forcedLeaderStepsDownAfterTimeout() {
        force(1);
        world.tick(NOW + 59_999);
        assertTrue(first.forced);
        world.tick(NOW + 60_000);
        assertFalse(first.forced);
        assertFalse(world.isAvailable(first));
        assertEquals(List.of(1L), forced(force(1)), "and can be asked again");
    }

    @Test
    void aRegionWithAMajorityIsNotForced() {
        world.store(2).stoppedAt = SimStore.ALIVE;
        assertEquals(List.of(), forced(force(1)));
        RegionHeartbeatResponse order =
                RegionHeartbeatResponse.newBuilder()
                        .setRegionId(1)
                        .setRegionEpoch(first.epoch())
                        .setTransferLeader(
                                TransferLeader.newBuilder().setPeer(first.peerOnStore(1)))
                        .build();
        world.execute(order, NOW);
        assertEquals(1, first.leader().getStoreId());
    }

    @Test
    void emptyRegionCoversOnlyLostRanges() {
        Region wanted =
                meta(9, "", "m", 1).addPeers(Peer.newBuilder().setId(91).setStoreId(1)).build();
        carryOut(RecoveryPlan.newBuilder().addCreates(wanted));
        assertEquals(first, world.region(1), "store 1 has the data");
        StoreReport without = carryOut(RecoveryPlan.newBuilder().addTombstones(1));
        assertEquals(1, without.getPeerReportsCount());
        StoreReport with = carryOut(RecoveryPlan.newBuilder().addCreates(wanted));
        assertEquals(2, with.getPeerReportsCount());
        assertEquals(List.of(9L, 2L), world.regions().stream().map(each -> each.id).toList());
        assertTrue(world.isAvailable(world.region(9)));
    }
}
