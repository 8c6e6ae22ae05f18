package org.pdtoolkit.schedule.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.StepNotation;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DrainCheck;
import org.pdtoolkit.schedule.cluster.StoreLifecycle;
import org.pdtoolkit.schedule.operator.Operator.Status;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreLimits.Change;

class OperatorControllerTest {
    private static final OperatorKind REPLICA = OperatorKind.REPLICA;

    private final Cluster cluster = Fixture.cluster();
    private final OperatorController operators = new OperatorController(cluster);

    @BeforeEach
    void fiveStoresWithSixtyPeersAMinute() {
        Fixture.stores(cluster, 5);
        set(Setting.DEFAULT_ADD_PEER_LIMIT, 60.0);
        set(Setting.DEFAULT_REMOVE_PEER_LIMIT, 60.0);
    }

    private void set(Setting setting, Object value) {
        cluster.settings(cluster.settings().with(setting, value));
    }

    /** Creates a region with a key range that overlaps no other region. */
    private Region region(long id, String peers) {
        String start = String.format("k%03d", id);
        Region region = Fixture.region(id, start, String.format("k%03d", id + 1), peers);
        cluster.regions().put(region);
        return region;
    }

    private Region report(Region region, String peers, long confVer) {
        Region next =
                Fixture.region(region.id(), peers).toBuilder()
                        .span(region.span())
                        .flow(region.flow())
                        .epoch(new Epoch(region.epoch().version(), confVer))
                        .build();
        cluster.regions().put(next);
        operators.onHeartbeat(next);
        return next;
    }

    private Operator operator(Region region, String description, Step... steps) {
        return new Operator(
                description,
                "",
                region,
                EnumSet.of(OperatorKind.REGION),
                List.of(steps),
                cluster.now());
    }

    private static Step add(long store) {
        return new AddLearner(Peer.learner(store, store), 1, false);
    }

    private static Step remove(long store) {
        return new RemovePeer(Peer.voter(store, store), false, false);
    }

    private static Step lead(long from, long to) {
        return new TransferLeader(from, to, List.of());
    }

    private void pass(long millis) {
        cluster.now(cluster.now() + millis);
        for (Store store : cluster.stores().all()) {
            store.heartbeat(store.stats(), cluster.now());
        }
    }

    private static String reason(Operator operator) {
        return operator.info().get("cancel-reason");
    }

    @Test
    void anOperatorCountsUnderOneKind() {
        assertEquals(
                OperatorKind.MERGE,
                OperatorKind.counted(
                        Set.of(OperatorKind.MERGE, OperatorKind.REGION, OperatorKind.LEADER)),
                "C1");
        assertEquals(
                OperatorKind.REGION,
                OperatorKind.counted(Set.of(OperatorKind.REGION, OperatorKind.LEADER)),
                "C1");
        assertEquals(
                OperatorKind.ADMIN,
                OperatorKind.counted(
                        Set.of(
                                OperatorKind.ADMIN,
                                OperatorKind.SPLIT_SCATTER,
                                OperatorKind.REGION)),
                "C1");
        Operator operator = operator(region(1, "{1*,2}"), "x", remove(2));
        assertTrue(operators.add(operator));
        assertEquals(1, operators.count(OperatorKind.REGION));
        operators.cancel(1, CancelReason.ADMIN_STOP);
        assertEquals(0, operators.count(OperatorKind.REGION));
    }

    @Test
    void anUnstartedOperatorExpiresAfterThreeSeconds() {
        Operator operator = operator(region(1, "{1*,2}"), "x", remove(2));
        pass(Operator.EXPIRE_MILLIS);
        assertFalse(operators.add(operator), "C2");
        assertEquals(Status.EXPIRED, operator.status(), "C2");
    }

    @Test
    void aPeerThatLeadsIsNotRemoved() {
        Region region = region(1, "{1*,2}");
        Operator operator = operator(region, "x", remove(2));
        operators.add(operator);
        operators.takeCommands();
        report(region, "{1,2*}", 1);
        assertEquals(Status.CANCELED, operator.status(), "C3");
        assertEquals("stale status", reason(operator), "C3");
        assertEquals(List.of(), operators.takeCommands());
        assertSame(operator, operators.record(1));
    }

    @Test
    void enforcesTheAddPeerLimit() {
        for (long id = 1; id <= 6; id++) {
            Operator operator = operator(region(id, "{1*}"), "x", add(2));
            assertEquals(id <= 5, operators.add(operator), "C4: " + id);
        }
        assertEquals("exceed store limit", reason(operators.record(6)));
        Operator urgent = operator(region(7, "{1*}"), "x", add(2)).priority(Priority.URGENT);
        assertTrue(operators.add(urgent));
    }

    @Test
    void anUnlimitedStoreRejectsNothing() {
        cluster.limits().rate(2, Change.ADD_PEER, 0);
        for (long id = 1; id <= 100; id++) {
            assertTrue(operators.add(operator(region(id, "{1*}"), "x", add(2))), "C12");
        }
    }

    @Test
    void storeLimitV1RefillsOverTime() {
        set(Setting.DEFAULT_ADD_PEER_LIMIT, 15.0);
        boolean[] expected = {true, false, true};
        long[] wait = {0, 1_000, 3_000};
        for (int i = 0; i < expected.length; i++) {
            pass(wait[i]);
            Region large = region(i + 1, "{1*}").toBuilder().flow(RegionFlow.ofSize(96, 1)).build();
            cluster.regions().put(large);
            assertEquals(expected[i], operators.add(operator(large, "x", add(2))), "C13: " + i);
        }
    }

    @Test
    void storeLimitV2ReleasesSnapshotCosts() {
        set(Setting.STORE_LIMIT_VERSION, "v2");
        Region first = region(1, "{1*}").toBuilder().flow(RegionFlow.ofSize(100, 1)).build();
        cluster.regions().put(first);
        assertTrue(operators.add(operator(first, "x", add(2)).priority(Priority.LOW)), "C14");
        Region second = region(2, "{1*}");
        Operator low = operator(second, "x", add(2)).priority(Priority.LOW);
        assertFalse(operators.add(low), "C14");
        assertTrue(operators.add(operator(second, "x", add(2)).priority(Priority.HIGH)), "C14");
        operators.cancelAll(CancelReason.ADMIN_STOP);
        assertTrue(operators.add(operator(second, "x", add(2)).priority(Priority.LOW)));
    }

    @Test
    void sendsEachStepWhenItBecomesCurrent() {
        Region region = region(1, "{1*,2}");
        Operator operator =
                operator(
                        region,
                        "x",
                        add(3),
                        new PromoteLearner(Peer.voter(3, 3)),
                        lead(1, 3),
                        remove(1));
        operators.add(operator);
        String[] reports = {"{1*,2,3Lp}", "{1*,2,3L}", "{1*,2,3}", "{1,2,3*}", "{2,3*}"};
        int[] confVers = {2, 2, 3, 3, 4};
        int[] messages = {1, 2, 3, 4, 4};
        int sent = operators.takeCommands().size();
        assertEquals(1, sent, "C6");
        for (int i = 0; i < reports.length; i++) {
            report(region, reports[i], confVers[i]);
            sent += operators.takeCommands().size();
            assertEquals(messages[i], sent, "C6: " + reports[i]);
        }
        assertEquals(Status.SUCCESS, operator.status(), "C6");
        assertEquals(
                List.of(new Operator.Move(true, 1, 3), new Operator.Move(false, 1, 3)),
                operator.moves());
        assertNull(operators.get(1));
    }

    @Test
    void anUnexpectedRegionChangeCancelsTheOperator() {
        Region region = region(1, "{1*,2}");
        Operator operator = operator(region, "x", lead(1, 2), remove(1));
        operators.add(operator);
        operators.takeCommands();
        report(region, "{1*,2}", 2);
        assertEquals("epoch not match", reason(operator), "C7");
        assertEquals(List.of(), operators.takeCommands(), "C7");
    }

    @Test
    void onlyAMoreUrgentOperatorReplacesAnother() {
        Region region = region(1, "{1*,2,3}");
        Operator old = operator(region, "old", remove(2));
        operators.add(old);
        Operator equal = operator(region, "equal", remove(3));
        assertFalse(operators.add(equal), "C9");
        assertEquals("already exist", reason(equal), "C9");
        Operator admin =
                OperatorFactory.transferLeader(cluster, region, "admin", 3, OperatorKind.ADMIN);
        assertTrue(operators.add(admin), "C8");
        assertEquals(Status.REPLACED, old.status(), "C8");
        assertSame(admin, operators.get(1), "C8");
        assertEquals(1, operators.running().size());
    }

    /** Sets store 5 Offline, and returns an administrator's operator that adds a peer to it. */
    private Operator addToOfflineStore() {
        Store store = cluster.stores().get(5);
        store.info(store.info().withState(NodeState.REMOVING));
        return OperatorFactory.addPeer(
                cluster,
                region(1, "{1*,2}"),
                "admin-add-learner",
                Peer.learner(0, 5),
                OperatorKind.ADMIN);
    }

    @Test
    void aStoreIsNotDrainedUntilItsHeartbeatCanCountThePeerThatWasSent() {
        Operator operator = addToOfflineStore();
        Store store = cluster.stores().get(5);
        assertEquals(DrainCheck.Result.DRAINED, new DrainCheck(cluster).check(store));
        assertTrue(operators.add(operator));
        assertEquals(DrainCheck.Result.NOT_HEARD_YET, new DrainCheck(cluster).check(store));
        operators.cancel(1, CancelReason.ADMIN_STOP);
        pass(100);
        assertEquals(DrainCheck.Result.NOT_HEARD_YET, new DrainCheck(cluster).check(store));
        pass(10_000);
        assertEquals(DrainCheck.Result.DRAINED, new DrainCheck(cluster).check(store));
    }

    @Test
    void noPeerIsSentToAStoreThatIsBecomingTombstone() {
        Operator operator = addToOfflineStore();
        assertEquals(
                List.of(new StoreLifecycle.Due(5, StoreLifecycle.Step.BURY)),
                new StoreLifecycle(cluster).tick(true, 0));
        operators.add(operator);
        assertEquals(List.of(), operators.takeCommands());
        assertEquals(CancelReason.STORE_UNAVAILABLE.text(), reason(operator));
    }

    private List<Operator> merge() {
        Region source = region(1, "{1*,2}");
        Region target = region(2, "{1*,2}");
        return OperatorFactory.mergePair(
                cluster, source, target, "merge-region", OperatorKind.MERGE);
    }

    @Test
    void aMergeEndsWhenTheKeysOfEitherRegionChange() {
        List<Operator> pair = merge();
        assertEquals(2, operators.offer(pair));
        assertEquals(2, operators.count(OperatorKind.MERGE));
        Region source = cluster.regions().get(1);
        cluster.regions().put(source.toBuilder().epoch(new Epoch(2, 1)).build());
        pass(10_000);
        operators.tick();
        assertEquals(0, operators.running().size(), "C10");
        assertEquals(2, operators.records(0).size(), "C10");
        assertEquals("epoch not match", reason(pair.get(0)), "C10");
        assertEquals("related merge region", reason(pair.get(1)), "C10");
    }

    @Test
    void aMergeThatIsDoneEndsBothOperators() {
        List<Operator> pair = merge();
        operators.add(pair);
        assertEquals(1, operators.takeCommands().size());
        Region target = cluster.regions().get(2);
        Region merged =
                Fixture.region(2, "k001", "k003", "{1*,2}").toBuilder()
                        .epoch(new Epoch(target.epoch().version() + 1, 1))
                        .build();
        cluster.regions().put(merged);
        operators.onHeartbeat(merged);
        assertEquals(Status.SUCCESS, pair.get(1).status());
        assertEquals(Status.CANCELED, pair.get(0).status());
        assertEquals(0, operators.count(OperatorKind.MERGE));
    }

    @Test
    void limitsWaitingOperatorsPerDescription() {
        assertEquals(5, offerEvictions(1, 100), "C11");
        set(Setting.SCHEDULER_MAX_WAITING_OPERATOR, 100L);
        assertEquals(100, offerEvictions(101, 100), "C11");
        assertEquals(105, operators.running().size());
        assertEquals(List.of(), operators.waiting());
    }

    private int offerEvictions(long firstId, int count) {
        List<Operator> evictions = new ArrayList<>();
        for (long id = firstId; id < firstId + count; id++) {
            evictions.add(operator(region(id, "{1*,2}"), "evict-leader", lead(1, 2)));
        }
        return operators.offer(evictions);
    }

    @Test
    void totalInfluenceIsComputedOnce() {
        Operator operator = operator(region(1, "{1*,2}"), "x", remove(2));
        StoreInfluence first = operator.influence(cluster.regions().get(1)).on(2);
        assertEquals(-10, first.regionMib(), "C16");
        cluster.regions().remove(1);
        assertEquals(first, operator.influence(null).on(2), "C16");
    }

    @Test
    void runningInfluenceCoversUnfinishedSteps() {
        Region region = region(1, "{1*,2}");
        Operator operator = operator(region, "x", add(3), remove(2));
        operators.add(operator);
        assertEquals(1, operators.influence(3).regions());
        assertEquals(-10, operators.influence(2).regionMib());
        assertEquals(1, operators.influence(KeySpan.ALL).on(3).regions());
        KeySpan elsewhere = new KeySpan(Bytes.utf8("x"), Bytes.EMPTY);
        assertEquals(StoreInfluence.NONE, operators.influence(elsewhere).on(3));
        report(region, "{1*,2,3L}", 2);
        assertEquals(StoreInfluence.NONE, operators.influence(3));
        assertEquals(-1, operators.influence(2).regions());
        report(region, "{1*,3L}", 3);
        assertEquals(StoreInfluence.NONE, operators.influence(2));
    }

    @Test
    void finishedInfluenceCountsUntilTheNextStoreHeartbeat() {
        for (long id = 1; id <= 2; id++) {
            Region region = region(id, "{1*,2}");
            operators.add(operator(region, "x", remove(2)));
            cluster.now(cluster.now() + 1_000);
            report(region, "{1*}", 2);
        }
        assertEquals(-20, operators.recentInfluence(2).regionMib());
        pass(10_000);
        assertEquals(StoreInfluence.NONE, operators.recentInfluence(2));
    }

    @Test
    void aRecentCommandIsNotResent() {
        Region region = region(1, "{1*,2,3}");
        operators.add(operator(region, "x", remove(3), remove(2)));
        pass(4_900);
        report(region, "{1*,2}", 2);
        assertEquals(2, operators.takeCommands().size());
        pass(1_000);
        operators.tick();
        assertEquals(List.of(), operators.takeCommands());
        pass(4_000);
        operators.tick();
        assertEquals(1, operators.takeCommands().size());
    }

    @Test
    void lostCommandsAreSentAgain() {
        operators.add(operator(region(1, "{1*,2}"), "x", lead(1, 2)));
        operators.add(operator(region(2, "{1*}"), "x", add(2)));
        assertEquals(2, operators.takeCommands().size());
        int[] sent = {0, 1, 0, 0, 1, 1};
        for (int second = 1; second <= sent.length; second++) {
            pass(1_000);
            operators.tick();
            assertEquals(sent[second - 1], operators.takeCommands().size(), "second " + second);
        }
    }

    private List<Integer> secondsWithACommand(int seconds) {
        List<Integer> sent = new ArrayList<>();
        for (int second = 1; second <= seconds; second++) {
            pass(1_000);
            operators.tick();
            if (!operators.takeCommands().isEmpty()) {
                sent.add(second);
            }
        }
        return sent;
    }

    @Test
    void repeatsBackOffUntilTheNextStep() {
        Region region = region(1, "{1*,2,3}");
        operators.add(operator(region, "x", add(4), lead(1, 2)));
        operators.takeCommands();
        assertEquals(List.of(5, 15, 35, 65, 95), secondsWithACommand(100));
        report(region, "{1*,2,3,4L}", 2);
        assertEquals(1, operators.takeCommands().size());
        assertEquals(List.of(2, 6, 14, 30), secondsWithACommand(50));
    }

    @Test
    void aStepWaitsBrieflyForPendingPeers() {
        Operator brief = promotionAfterALeaderMove(1);
        Operator lasting = promotionAfterALeaderMove(2);
        assertEquals(List.of(), secondsWithACommand(10));
        report(cluster.regions().get(1), "{1,2*,3,4L}", 1);
        assertEquals(1, operators.takeCommands().size());
        secondsWithACommand(22);
        assertEquals(Status.STARTED, brief.status());
        assertEquals(CancelReason.UNSAFE.text(), reason(lasting));
    }

    /** Starts a promotion that is unsafe, because the new leader reports two peers as pending. */
    private Operator promotionAfterALeaderMove(long id) {
        Region region = region(id, "{1*,2,3,4L}");
        Operator operator = operator(region, "x", lead(1, 2), new PromoteLearner(Peer.voter(4, 4)));
        operators.add(operator);
        operators.takeCommands();
        report(region, "{1,2*,3p,4Lp}", 1);
        return operator;
    }

    @Test
    void anEvictionOutlastsTheCommandOfTheOperatorThatItReplaced() {
        Region region = region(1, "{1*,2,3}");
        operators.add(operator(region, "repair", add(4)));
        Operator eviction = operator(region, "evict", lead(1, 2)).priority(Priority.URGENT);
        operators.add(eviction);
        operators.takeCommands();
        report(region, "{1*,2,3,4Lp}", 2);
        assertEquals(Status.STARTED, eviction.status());
        assertEquals(2, operators.takeCommands().get(0).region().epoch().confVer());
    }

    @Test
    void anOperatorTimesOut() {
        Operator operator = operator(region(1, "{1*,2}"), "x", lead(1, 2));
        operators.add(operator);
        pass(operator.timeoutMillis() - 1);
        operators.tick();
        assertEquals(Status.STARTED, operator.status());
        pass(5_000);
        operators.tick();
        assertEquals(Status.TIMEOUT, operator.status());
        assertEquals("timeout", reason(operator));
        pass(600_000);
        assertNull(operators.record(1));
    }

    @Test
    void aVanishedRegionEndsItsOperator() {
        Operator operator = operator(region(1, "{1*,2}"), "x", lead(1, 2));
        operators.add(operator);
        cluster.regions().remove(1);
        pass(2_000);
        operators.tick();
        assertEquals("region not found", reason(operator));
    }

    @Test
    void anUnreachableStoreCancelsTheOperator() {
        Region region = region(1, "{1*,2}");
        // An unreachable store cancels the operator even if only a later step needs that store.
        Operator operator = operator(region, "x", lead(1, 2), add(3));
        operators.add(operator);
        long lastHeard = cluster.now();
        long until = lastHeard + StaleOperatorCheck.UNREACHABLE_MILLIS;
        while (cluster.now() <= until) {
            pass(10_000);
            Store silent = cluster.stores().get(3);
            silent.heartbeat(silent.stats(), lastHeard);
            assertEquals(Status.STARTED, operator.status());
            operators.tick();
        }
        assertEquals("store unavailable", reason(operator));
    }

    @Test
    void anAdminOperatorWaitsForAnUnreachableStore() {
        Region region = region(1, "{1*,2}");
        Store silent = cluster.stores().get(3);
        silent.heartbeat(silent.stats(), cluster.now() - 2 * StaleOperatorCheck.UNREACHABLE_MILLIS);
        operators.add(
                OperatorFactory.addPeer(
                        cluster, region, "add", Peer.learner(0, 3), OperatorKind.ADMIN));
        assertEquals(Status.STARTED, operators.get(1).status());
    }

    /**
     * Moves a peer from store 3 to store 4, and lets the operator time out while the new peer is
     * pending.
     */
    private Region halfMoved() {
        Region region = region(1, "{1*,2,3}");
        Operator move =
                OperatorFactory.movePeer(cluster, region, "replace", 3, Peer.voter(4, 4), REPLICA);
        operators.offer(move);
        Region half = report(region, "{1*,2,3,4Lp}", 2);
        pass(move.timeoutMillis());
        operators.tick();
        assertEquals(Status.TIMEOUT, move.status());
        operators.takeCommands();
        return half;
    }

    @Test
    void aReplacementResumesWithTheExistingLearner() {
        Region half = halfMoved();
        Operator anew =
                OperatorFactory.movePeer(cluster, half, "replace", 3, Peer.voter(5, 5), REPLICA);
        operators.offer(anew);
        Operator again = operators.get(1);
        assertEquals("AL4 ENTER{+4 -3} LEAVE RP3", StepNotation.of(again));
        assertEquals(List.of(), operators.takeCommands());
        report(half, "{1*,2,3,4L}", 2);
        assertEquals(1, operators.takeCommands().size());
        // A replacement is resumed only once, so the next operator starts over.
        operators.cancel(1, CancelReason.ADMIN_STOP);
        Operator third =
                OperatorFactory.movePeer(cluster, half, "replace", 3, Peer.voter(5, 5), REPLICA);
        operators.offer(third);
        assertSame(third, operators.get(1));
    }

    @Test
    void aPendingLearnerIsRemovedOnlyIfTheOldPeerMayStay() {
        Region half = halfMoved();
        Operator removal = OperatorFactory.removePeer(cluster, half, "remove-orphan-peer", 4);
        operators.offer(removal);
        assertSame(removal, operators.get(1));
        operators.cancel(1, CancelReason.ADMIN_STOP);

        half = halfMoved();
        Store old = cluster.stores().get(3);
        old.info(old.info().withState(NodeState.REMOVING));
        operators.offer(OperatorFactory.removePeer(cluster, half, "remove-orphan-peer", 4));
        assertEquals("AL4 ENTER{+4 -3} LEAVE RP3", StepNotation.of(operators.get(1)));
        assertEquals("replace", operators.get(1).description());
    }

    @Test
    void aCommandThatEndangersTheRegionIsNotSent() {
        Region region = region(1, "{1*,2,3d}");
        Operator operator = operator(region, "x", remove(2));
        operators.add(operator);
        assertEquals("unsafe", reason(operator));
        assertEquals(List.of(), operators.takeCommands());
        assertEquals("the region would lose its quorum", operator.info().get("hazard"));
    }

    @Test
    void onlyAnAdministratorMayBreakTheRules() {
        Region region = region(1, "{1*,2,3}");
        Operator own = OperatorFactory.removePeer(cluster, region, "x", 3);
        assertFalse(operators.add(own));
        assertEquals(CancelReason.BREAKS_RULES.text(), reason(own));
        assertEquals(
                0,
                operators.offer(
                        OperatorFactory.removePeer(
                                cluster, region, "shuffle", 3, OperatorKind.ADMIN)));

        Operator requested =
                OperatorFactory.removePeer(cluster, region, "x", 3, OperatorKind.ADMIN);
        assertTrue(operators.add(requested));
        assertEquals(
                "the operator breaks the placement rules: it leaves 1 voter missing in an"
                        + " allowed location",
                requested.info().get(Operator.WARNING));
    }

    @Test
    void aTransferEndsWhenItsLastTargetFallsSilent() {
        Operator one = operator(region(1, "{1*,2,3}"), "x", lead(1, 2));
        Operator any =
                operator(region(2, "{1*,2,3}"), "x", new TransferLeader(1, 2, List.of(2L, 3L)));
        operators.add(one, any);
        long last = cluster.now();
        pass(21_000);
        Store silent = cluster.stores().get(2);
        silent.heartbeat(silent.stats(), last);
        operators.tick();
        assertEquals(CancelReason.STORE_UNAVAILABLE.text(), reason(one));
        assertEquals(Status.STARTED, any.status());
    }

    @Test
    void aStoreThatExecutesNothingGetsFewRepeats() {
        for (long id = 1; id <= 50; id++) {
            operators.add(operator(region(id, "{1*,2,3}"), "x", lead(1, 2)));
        }
        operators.takeCommands();
        int repeats = 0;
        for (int second = 0; second < 50; second++) {
            pass(1_000);
            operators.tick();
            repeats += operators.takeCommands().size();
        }
        assertTrue(repeats < 10, repeats + " repeats");

        // A later command has taken effect, so the store has dropped the earlier ones.
        Region later = region(51, "{1*,2,3}");
        operators.add(operator(later, "x", lead(1, 2)));
        report(later, "{1,2*,3}", 1);
        operators.takeCommands();
        pass(2_000);
        operators.tick();
        assertTrue(operators.takeCommands().size() > 40);
    }

    @Test
    void ignoredCommandsDoNotDelayTheRepeatOfANewOne() {
        for (long id = 1; id <= 8; id++) {
            operators.add(operator(region(id, "{1*,2,3}"), "x", lead(1, 2)));
        }
        secondsWithACommand(40);

        operators.add(operator(region(9, "{1*,2,3}"), "x", lead(1, 2)));
        operators.takeCommands();

        assertEquals(List.of(2), secondsWithACommand(2));
    }
}
