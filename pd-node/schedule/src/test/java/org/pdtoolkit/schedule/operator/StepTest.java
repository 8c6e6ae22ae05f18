package org.pdtoolkit.schedule.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;

class StepTest {
    private final Cluster cluster = Fixture.cluster();

    private static List<Peer> peers(String stores) {
        return Stream.of(stores.split(" "))
                .filter(store -> !store.isEmpty())
                .map(store -> Peer.voter(Long.parseLong(store), Long.parseLong(store)))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ID | STEP  | PROMOTED | DEMOTED | REGION            | DONE  | GROWTH | LOST
                    S1 | ENTER | 3 4      | 1 2     | {1*,2,3L,4L}      | false | 0      | false
                    S2 | ENTER | 3 4      | 1 2     | {1D*,2D,3I,4I}    | true  | 4      | false
                    S3 | ENTER | 3 4      | 1 2     | {1*,2,3I,4I}      | false | 0      | true
                    S4 | ENTER | 3 4      | 1 2     | {1D*,2D,3I,4I,5I} | true  | 4      | true
                    S5 | ENTER | 3        | ''      | {1*,2,3}          | true  | 1      | false
                    S6 | LEAVE | 3 4      | 1 2     | {3I*,1D,2D,4I}    | false | 0      | false
                    S7 | LEAVE | 3 4      | 1 2     | {3*,1L,2L,4}      | true  | 4      | false
                    S8 | LEAVE | 3 4      | 1 2     | {1D*,2D,3I,4I}    | false | 0      | true
                    # a peer that is gone was demoted before
                    -  | ENTER | 3 4      | 1 2     | {3*,4,2L}         | false | 4      | true
                    -  | LEAVE | 3 4      | 1 2     | {3*,4}            | false | 4      | true
                    -  | LEAVE | 3 4      | 1 2     | {1*,2,3L,4L}      | false | 0      | true
                    """)
    void allVotesChangeTogether(
            String id,
            String kind,
            String promoted,
            String demoted,
            String peers,
            boolean finished,
            long growth,
            boolean hopeless) {
        Step step =
                kind.equals("ENTER")
                        ? new EnterJoint(peers(promoted), peers(demoted))
                        : new LeaveJoint(peers(promoted), peers(demoted));
        Region region = Fixture.region(1, peers);
        assertEquals(finished, step.finished(region), id);
        assertEquals(growth, step.confVerGrowth(region), id);
        assertEquals(hopeless, step.staleReason(cluster, region) != null, id);
    }

    @Test
    void waitsForAnExistingPendingPeer() {
        Fixture.stores(cluster, 4);
        Step add = new AddLearner(Peer.learner(4, 4), 1, false);
        Region waiting = Fixture.region(1, "{1*,4Lp}");
        assertEquals(1, add.confVerGrowth(waiting), "S9");
        assertNull(add.command(waiting, true), "S9");
        assertNull(add.staleReason(cluster, waiting), "S9");
        assertEquals(false, add.finished(waiting));
        assertTrue(add.finished(Fixture.region(1, "{1*,4L}")));
        Step another = new AddLearner(Peer.learner(5, 4), 1, false);
        assertNotNull(another.staleReason(cluster, waiting));
    }

    @Test
    void noLeaderGoesToAStoreThatIsDown() {
        Fixture.stores(cluster, 9);
        Region region = Fixture.region(1, "{1*,2,9}");
        Step step = new TransferLeader(1, 9, List.of());
        assertNull(step.staleReason(cluster, region));
        cluster.now(cluster.now() + cluster.settings().millis(Setting.MAX_STORE_DOWN_TIME) + 1);
        assertEquals("store 9 is down", step.staleReason(cluster, region), "S10");
        Fixture.store(cluster, 2, Map.of());
        assertNull(new TransferLeader(1, 9, List.of(2L, 9L)).staleReason(cluster, region));
    }

    @Test
    void anyOfTheListedStoresMayLead() {
        Step step = new TransferLeader(1, 2, List.of(2L, 3L));
        assertTrue(step.finished(Fixture.region(1, "{1,2,3*}")), "S11");
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ID  | STEP     | MIB   | SECONDS
                    S12 | ADD      | 10    | 600
                    S12 | ADD      | 10000 | 60000
                    S12 | TRANSFER | 10    | 60
                    S12 | TRANSFER | 10000 | 6000
                    S13 | ENTER    | 10000 | 18000
                    S13 | MERGE    | 10000 | 60000
                    """)
    void largeRegionsGetMoreTime(String id, String kind, long mib, long seconds) {
        Region region = Fixture.region(1, "{1*}");
        Map<String, Step> steps =
                Map.of(
                        "ADD", new AddLearner(Peer.learner(2, 2), 1, false),
                        "TRANSFER", new TransferLeader(1, 2, List.of()),
                        "ENTER", new EnterJoint(peers("2 3"), List.of()),
                        "MERGE", new MergeRegion(region, region, false));
        assertEquals(seconds * 1_000, steps.get(kind).timeoutMillis(mib), id);
    }

    @Test
    void singleChangesUseTheFormatThatStoresSupport() {
        Region region = Fixture.region(1, "{1*,2}");
        Step remove = new RemovePeer(Peer.voter(2, 2), false, false);
        Command.PeerChange change =
                new Command.PeerChange(Command.PeerChange.Kind.REMOVE_NODE, Peer.voter(2, 2));
        assertEquals(new Command.ChangePeers(List.of(change)), remove.command(region, true));
        assertEquals(new Command.ChangePeer(change), remove.command(region, false));
        assertNull(new EnterJoint(peers("2"), peers("1")).command(region, false));
        assertEquals(
                new Command.ChangePeers(List.of()),
                new LeaveJoint(peers("2"), peers("1")).command(region, true));
    }

    @Test
    void aMoveCountsForBothStores() {
        Region region =
                Fixture.region(1, "{1*,2}").toBuilder().flow(RegionFlow.ofSize(20, 1)).build();
        Influence sum = new Influence();
        for (Step step :
                List.of(
                        new AddLearner(Peer.learner(3, 3), 1, false),
                        new PromoteLearner(Peer.voter(3, 3)),
                        new TransferLeader(1, 3, List.of()),
                        new RemovePeer(Peer.voter(1, 1), false, false))) {
            step.influence(region, sum);
        }
        assertEquals(new StoreInfluence(-1, -20, -1, -20, 0, 0, 200, 20), sum.on(1), "C5");
        assertEquals(new StoreInfluence(1, 20, 1, 20, 0, 200, 0, 0), sum.on(3), "C5");
    }
}
