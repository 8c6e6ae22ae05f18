package org.pdtoolkit.placement.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.cluster.RunningCluster;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.placement.sim.SimCluster;
import org.pdtoolkit.placement.sim.SimNode;
import org.pdtoolkit.placement.sim.SimRegions;
import org.pdtoolkit.placement.sim.World;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.StoreStats;

/** Tests the running cluster across leader changes, lost responses and rejected writes. */
class RunningClusterTest {
    private static final long MILLI = World.MILLI;

    private final SimCluster cluster = SimCluster.serving();
    private final SimNode leader = cluster.node(1);

    private <T> T join(CompletableFuture<T> call) {
        cluster.await(call::isDone);
        return call.join();
    }

    private PlacementError failure(CompletableFuture<?> call) {
        cluster.await(call::isDone);
        var thrown = assertThrows(CompletionException.class, call::join);
        return ((PlacementException) thrown.getCause()).error();
    }

    private void bootstrap() {
        Bytes store = SimRegions.record("one:20160");
        Bytes any = Bytes.utf8("encoded");
        join(leader.driver().bootstrap(any, 1, store, 2, any));
    }

    private static String address(Scheduling state, long id) {
        var store = state.cluster().stores().get(id);
        return store == null ? null : store.info().address();
    }

    private String address(SimNode node, long id) {
        return join(node.regions().cluster.query(state -> address(state, id)));
    }

    private static CompletableFuture<String> put(SimNode node, long id, String address) {
        return node.regions()
                .cluster
                .change(state ->
                        new Change.Writes()
                                .put(KeyPath.storePath(id), SimRegions.record(address))
                                .then(after -> address(after, id)));
    }

    private SimNode failOver() {
        SimNode next = cluster.node(2);
        leader.crash();
        cluster.run(1_100 * MILLI);
        cluster.raft.elect(next);
        cluster.await(next::serving);
        return next;
    }

    @Test
    void itRunsFromTheBootstrapOnAndOnTheLeaderOnly() {
        assertEquals(
                PlacementError.NOT_BOOTSTRAPPED, failure(leader.regions().cluster.query(s -> 1)));
        bootstrap();
        assertTrue(leader.driver().bootstrapped());
        assertEquals("one:20160", address(leader, 1));
        assertEquals(
                PlacementError.NOT_LEADER,
                failure(cluster.node(2).regions().cluster.query(s -> 1)));
        assertEquals(Records.NONE, cluster.node(2).regions().cluster.records());
    }

    @Test
    void defaultRecordsAreWrittenAtStartAndNotOverwritten() {
        leader.regions().required = Map.of(KeyPath.storePath(9), SimRegions.record("nine:20160"));
        cluster.node(2).regions().required =
                Map.of(
                        KeyPath.storePath(8), SimRegions.record("eight:20160"),
                        KeyPath.storePath(9), SimRegions.record("other:20160"));
        bootstrap();
        assertEquals("nine:20160", address(leader, 9));
        SimNode next = failOver();
        assertEquals("nine:20160", address(next, 9));
        assertEquals("eight:20160", address(next, 8));
    }

    @Test
    void aChangeIsDurableBeforeMemoryAndCallerSeeItAndTheNextLeaderHasIt() {
        bootstrap();
        assertEquals("two:20160", join(put(leader, 2, "two:20160")));
        Bytes stored = cluster.store.get(cluster.keys().store(2)).value();
        assertEquals("two:20160", stored.toUtf8());
        assertEquals(stored, leader.regions().cluster.records().get(KeyPath.storePath(2)));
        assertEquals("two:20160", address(failOver(), 2));
    }

    @Test
    void aChangeSeesTheOneBeforeItAndWhatItThrowsChangesNothing() {
        bootstrap();
        CompletableFuture<String> first = put(leader, 2, "a");
        CompletableFuture<String> second =
                leader.regions()
                        .cluster
                        .change(state -> {
                            if ("a".equals(address(state, 2))) {
                                throw new IllegalStateException("taken");
                            }
                            return Change.none("free");
                        });
        assertEquals("a", join(first));
        var thrown = assertThrows(CompletionException.class, () -> join(second));
        assertEquals("taken", thrown.getCause().getMessage());
        assertEquals("a", address(leader, 2));
    }

    @Test
    void deletingARecordTakesItOutOfMemory() {
        bootstrap();
        join(put(leader, 2, "a"));
        join(
                leader.regions()
                        .cluster
                        .change(s ->
                                new Change.Writes().delete(KeyPath.storePath(2)).returning(true)));
        assertNull(address(leader, 2));
        assertNull(cluster.store.get(cluster.keys().store(2)));
    }

    @Test
    void afterALostAnswerMemoryIsReadAgainBeforeTheNextChange() {
        bootstrap();
        leader.loseWriteAnswers = true;
        CompletableFuture<String> lost = put(leader, 2, "written");
        CompletableFuture<String> next =
                leader.regions().cluster.change(state -> Change.none(address(state, 2)));
        assertEquals(PlacementError.STORE, failure(lost));
        leader.loseWriteAnswers = false;
        assertEquals("written", join(next));
    }

    @Test
    void moreWritesThanATransactionTakesAreStillOne() {
        bootstrap();
        TreeMap<String, Optional<Bytes>> many = new TreeMap<>();
        for (int id = 10; id < 1_010; id++) {
            many.put(KeyPath.storePath(id), Optional.of(SimRegions.record("s" + id)));
        }
        join(leader.regions().cluster.change(s -> new Change<>(many, after -> true)));
        assertEquals("s1009", address(leader, 1_009));
        assertEquals(
                cluster.store.get(cluster.keys().store(10)).modRevision(),
                cluster.store.get(cluster.keys().store(1_009)).modRevision());
    }

    @Test
    void changesThatWaitWhenTheTermEndsFail() {
        bootstrap();
        leader.writeDelayNanos = 50 * MILLI;
        CompletableFuture<String> written = put(leader, 2, "a");
        CompletableFuture<String> waiting = put(leader, 3, "b");
        cluster.run(MILLI);
        leader.view.stepDown();
        assertEquals(PlacementError.NOT_LEADER_ANYMORE, failure(waiting));
        cluster.await(written::isDone);
    }

    /** The result would be computed from a state that lacks the change. */
    @Test
    void aChangeThatIsStoredAsTheTermEndsHasNoResult() {
        bootstrap();
        leader.writeDelayNanos = 50 * MILLI;
        CompletableFuture<String> written = put(leader, 2, "a");
        cluster.run(MILLI);
        leader.regions().cluster.endTerm();
        assertEquals(PlacementError.NOT_LEADER_ANYMORE, failure(written));
        assertEquals("a", cluster.store.get(cluster.keys().store(2)).value().toUtf8());
    }

    @Test
    void aReportReplacesWhatIsKnownUnlessItIsOutOfDate() {
        bootstrap();
        Region region =
                Region.builder(2)
                        .span(KeySpan.ALL)
                        .epoch(new Epoch(1, 2))
                        .peers(List.of(Peer.voter(3, 1)))
                        .leader(Peer.voter(3, 1))
                        .reported(true)
                        .build();
        leader.regions().cluster.submitHeartbeat(region);
        leader.regions().cluster.submitHeartbeat(region.toBuilder().epoch(new Epoch(1, 1)).build());
        cluster.await(() -> leader.regions().onHeartbeat.size() == 2);
        assertTrue(leader.regions().onHeartbeat.get(0).metadataChanged());
        assertTrue(leader.regions().onHeartbeat.get(1).refused());
        assertEquals(2, leader.regions().cluster.regions().at(Bytes.utf8("x")).epoch().confVer());
    }

    /** All stores send heartbeats at once to a new leader, faster than it can process them. */
    @Test
    void reportsThatAreTooManyWaitAndNoneIsLost() {
        bootstrap();
        RunningCluster regions = leader.regions().cluster;
        boolean[] room = {true};
        int reports = 0;
        while (room[0]) {
            room[0] = false;
            reports++;
            regions.submitHeartbeat(
                    Region.builder(reports + 2)
                            .span(new KeySpan(key(reports), key(reports + 1)))
                            .epoch(new Epoch(1, 1))
                            .peers(List.of(Peer.voter(3, 1)))
                            .leader(Peer.voter(3, 1))
                            .reported(true)
                            .build());
            regions.whenQueueHasCapacity(() -> room[0] = true);
        }
        assertEquals(reports, regions.queuedHeartbeats());
        cluster.await(() -> room[0]);
        int sent = reports;
        cluster.await(() -> leader.regions().onHeartbeat.size() == sent);
    }

    private static Bytes key(int number) {
        return Bytes.utf8("%09d".formatted(number));
    }

    /** The operator transfers the leader away from store 1, then removes the peer on that store. */
    @Test
    void aReportIsAnsweredWithTheNextStepAtOnce() {
        bootstrap();
        join(put(leader, 2, "two:20160"));
        Peer one = Peer.voter(3, 1);
        Peer two = Peer.voter(4, 2);
        Region region =
                Region.builder(2)
                        .span(KeySpan.ALL)
                        .epoch(new Epoch(1, 2))
                        .peers(List.of(one, two))
                        .leader(one)
                        .reported(true)
                        .build();
        leader.regions().cluster.submitHeartbeat(region);
        boolean added =
                join(
                        leader.regions()
                                .cluster
                                .query(state -> {
                                    state.storeHeartbeat(1, StoreStats.NONE);
                                    state.storeHeartbeat(2, StoreStats.NONE);
                                    return state.operators()
                                            .add(
                                                    OperatorFactory.removePeer(
                                                            state.cluster(),
                                                            region,
                                                            "test",
                                                            1,
                                                            OperatorKind.ADMIN));
                                }));
        assertTrue(added);
        List<Command> commands = leader.regions().commands;
        cluster.await(() -> commands.size() == 1);
        leader.regions().cluster.submitHeartbeat(region.toBuilder().leader(two).build());
        cluster.run(1);
        assertEquals(2, commands.size());
    }

    @Test
    void writesOfAFormerLeaderAreRefused() {
        bootstrap();
        Bytes key = leader.driver().key("gc/safe_point");
        Op.Txn txn =
                Op.Txn.when(List.of(Compare.absent(key)), List.of(Op.Put.of(key, Bytes.utf8("1"))));
        assertTrue(join(leader.driver().write(txn)).succeeded());
        OpResult.Txn again = join(leader.driver().write(txn));
        assertFalse(again.succeeded(), "the caller's own compare did not hold");
        assertEquals("1", join(leader.driver().read(Op.Range.of(key))).first().value().toUtf8());
        assertEquals(PlacementError.NOT_LEADER, failure(cluster.node(2).driver().write(txn)));
    }
}
