package org.pdtoolkit.placement.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.PdRestore;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.StepDownReason;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.placement.sim.SimCluster;
import org.pdtoolkit.placement.sim.SimNode;
import org.pdtoolkit.placement.sim.World;
import org.pdtoolkit.placement.tso.Timestamps;

/**
 * Tests timestamp allocation: the persisted upper bound, the leadership check and clock handling.
 */
class TimestampsTest {
    private static final long MILLI = World.MILLI;
    private static final long SECOND = World.SECOND;
    private static final long HOUR_MILLIS = 3_600_000;

    private static PlacementError refusal(SimNode node, long count) {
        return assertThrows(PlacementException.class, () -> node.driver().allocateTimestamps(count))
                .error();
    }

    private static long physical(SimNode node) {
        return Timestamps.physicalMillis(node.driver().allocateTimestamps(1));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -1, (1 << 18) + 1, 0xffff_ffffL, Long.MIN_VALUE})
    void impossibleCountsAreRefused(long count) {
        SimCluster cluster = SimCluster.serving();
        assertEquals(PlacementError.TSO_COUNT_INVALID, refusal(cluster.node(1), count));
    }

    @Test
    void aFollowerGivesOutNothing() {
        SimCluster cluster = SimCluster.serving();
        assertEquals(PlacementError.NOT_LEADER, refusal(cluster.node(2), 1));
    }

    @Test
    void allocationCostsNoWriteAndTheWindowOneEveryHalfOfIt() {
        SimCluster cluster = SimCluster.serving();
        SimNode leader = cluster.node(1);
        cluster.run(5 * SECOND);
        long before = cluster.store.writes;
        for (int i = 0; i < 30_000; i++) {
            if (i % 1_000 == 0) {
                cluster.run(SECOND);
            }
            leader.driver().allocateTimestamps(10);
        }
        assertTrue(cluster.store.writes - before <= 21, "30 s: " + (cluster.store.writes - before));
    }

    @Test
    void thePhysicalPartFollowsTheClockWithinTheUpdateInterval() {
        SimCluster cluster = SimCluster.serving();
        for (int i = 0; i < 200; i++) {
            cluster.run(37 * MILLI);
            long lag = cluster.node(1).wall() - physical(cluster.node(1));
            assertTrue(lag >= 0 && lag <= 65, "lag " + lag);
        }
    }

    @Test
    void aCallThatStallsWhileAnotherMemberTakesOverIsRefusedAfterTheFact() {
        SimCluster cluster = SimCluster.serving();
        cluster.raft.automatic = true;
        SimNode leader = cluster.node(1);
        // Stall the call at its second clock read, which happens after the timestamp has been
        // computed.
        leader.cut = true;
        leader.stallAtClockRead(2, 5 * SECOND);
        assertEquals(PlacementError.NOT_LEADER_ANYMORE, refusal(leader, 1));
        assertTrue(cluster.servingNode().isPresent());
        leader.cut = false;
    }

    @Test
    void aLeaderThatLosesItsQuorumRefusesBeforeItKnowsWhy() {
        SimCluster cluster = SimCluster.serving();
        SimNode leader = cluster.node(1);
        leader.cut = true;
        cluster.run(901 * MILLI);
        assertTrue(leader.view.leading(), "still believes to lead");
        assertEquals(PlacementError.NOT_LEADER, refusal(leader, 1));
    }

    @Test
    void loadBeyondTheWindowIsRefusedAndNeverRunsAheadOfTheClockByMoreThanTheWindow() {
        SimCluster cluster = SimCluster.serving();
        SimNode leader = cluster.node(1);
        cluster.run(SECOND);
        long given = 0;
        PlacementError error = null;
        while (error == null) {
            try {
                leader.driver().allocateTimestamps(1 << 18);
                given++;
            } catch (PlacementException refused) {
                error = refused.error();
            }
        }
        assertEquals(PlacementError.TSO_EXHAUSTED, error);
        assertTrue(given > 1_000 && given < 3_100, "batches of 2^18: " + given);
        long writes = cluster.store.writes;
        for (int i = 0; i < 1_000; i++) {
            cluster.run(MILLI);
            try {
                long ahead =
                        Timestamps.physicalMillis(leader.driver().allocateTimestamps(1 << 18))
                                - leader.wall();
                assertTrue(ahead <= 3_000, "ahead " + ahead);
            } catch (PlacementException refused) {
                assertEquals(PlacementError.TSO_EXHAUSTED, refused.error());
            }
        }
        assertTrue(cluster.store.writes - writes <= 25, "writes in a second under pressure");
        cluster.run(4 * SECOND);
        leader.driver().allocateTimestamps(1);
    }

    private static PdRestore.ResetResult lift(
            SimCluster cluster, long timestamp, long aheadMillis) {
        var lifted = cluster.node(1).driver().resetTimestamp(timestamp, aheadMillis);
        cluster.await(lifted::isDone);
        return lifted.join();
    }

    @Test
    void timestampsOfABackupAreNotGivenOutAgain() {
        SimCluster cluster = SimCluster.serving();
        SimNode leader = cluster.node(1);
        cluster.run(SECOND);
        long now = leader.driver().allocateTimestamps(1);
        assertEquals(PdRestore.ResetResult.BEHIND, lift(cluster, now, HOUR_MILLIS));
        assertEquals(
                PdRestore.ResetResult.BEHIND,
                lift(cluster, -1, Long.MAX_VALUE),
                "no clock goes there");
        long ahead = Timestamps.of(Timestamps.physicalMillis(now) + 2 * HOUR_MILLIS, 77);
        assertEquals(PdRestore.ResetResult.TOO_FAR, lift(cluster, ahead, HOUR_MILLIS));
        assertTrue(leader.driver().allocateTimestamps(1) < ahead);
        assertEquals(PdRestore.ResetResult.DONE, lift(cluster, ahead, Long.MAX_VALUE));
        long first = leader.driver().allocateTimestamps(1);
        assertTrue(first > ahead && Timestamps.physicalMillis(first - ahead) < 1_000);
        // The TSO clock and the persisted upper bound continue from the new timestamp.
        cluster.run(10 * SECOND);
        long later = physical(leader) - Timestamps.physicalMillis(ahead);
        assertTrue(later > 8_000 && later < 11_000, "after ten seconds: " + later);
        for (int i = 0; i < 20; i++) {
            leader.driver().allocateTimestamps(1 << 18);
        }
    }

    @Test
    void aForwardJumpOfTheWallClockReachesNoTimestamp() {
        SimCluster cluster = SimCluster.serving();
        SimNode leader = cluster.node(1);
        cluster.run(SECOND);
        long before = physical(leader);
        leader.wallOffsetMillis += HOUR_MILLIS;
        cluster.run(60 * SECOND);
        assertTrue(leader.serving());
        long gained = physical(leader) - before - 60_000;
        assertTrue(gained >= -60 && gained <= 200, "gained " + gained);
        assertTrue(cluster.savedMillis() <= before + 60_000 + 5_000, "saved no more than 5 s off");
        assertTrue(
                leader.events.stream()
                        .anyMatch(event ->
                                event instanceof PlacementEvent.ClockJump jump
                                        && Math.abs(jump.jumpMillis() - HOUR_MILLIS) < 10));
    }

    @Test
    void aBackwardJumpOfTheWallClockInterruptsNothing() {
        SimCluster cluster = SimCluster.serving();
        SimNode leader = cluster.node(1);
        cluster.run(SECOND);
        leader.wallOffsetMillis -= HOUR_MILLIS;
        long last = 0;
        for (int i = 0; i < 1_000; i++) {
            cluster.run(10 * MILLI);
            long next = leader.driver().allocateTimestamps(1);
            assertTrue(next > last);
            last = next;
        }
    }

    @Test
    void aSmallOffsetIsSlewedAway() {
        SimCluster cluster = SimCluster.serving();
        SimNode leader = cluster.node(1);
        leader.wallOffsetMillis += 400;
        cluster.run(2 * SECOND);
        assertTrue(leader.wall() - physical(leader) > 100, "not at once");
        cluster.run(5 * SECOND);
        assertTrue(leader.wall() - physical(leader) <= 65, "but soon");
    }

    @Test
    void aNewLeaderWhoseClockIsFarAheadGoesOnFromTheClustersTime() {
        SimCluster cluster = SimCluster.serving();
        cluster.node(2).wallOffsetMillis = HOUR_MILLIS;
        cluster.run(10 * SECOND);
        long expected = physical(cluster.node(1)) + 1_100;
        cluster.node(1).crash();
        cluster.run(1_100 * MILLI);
        cluster.raft.elect(cluster.node(2));
        cluster.await(() -> cluster.node(2).serving());
        long off = physical(cluster.node(2)) - expected;
        assertTrue(off >= 0 && off <= 3_100, "off by " + off);
        assertTrue(
                cluster.node(2).events.stream()
                        .anyMatch(PlacementEvent.ClockAhead.class::isInstance));
    }

    /** As in a rolling restart after a step of all clocks. */
    @Test
    void aRestartedMemberWhoseClockIsFarAheadNeedsOnlyOneSample() {
        SimCluster cluster = SimCluster.serving();
        SimNode restarted = cluster.node(2);
        restarted.crash();
        restarted.wallOffsetMillis = HOUR_MILLIS;
        restarted.restart();
        cluster.run(100 * MILLI);
        long saved = cluster.savedMillis();
        cluster.await(() -> cluster.savedMillis() != saved);
        cluster.run(100 * MILLI);
        long before = physical(cluster.node(1));
        cluster.node(1).crash();
        cluster.run(1_100 * MILLI);
        cluster.raft.elect(restarted);
        cluster.await(restarted::serving);
        long off = physical(restarted) - before;
        assertTrue(off >= 0 && off <= 5_000, "off by " + off);
    }

    /** The member receives its only samples of the cluster time late, and all at once. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void delayedSamplesOfTheClusterTimeDoNotHoldTimestampsBack(int samples) {
        SimCluster cluster = SimCluster.serving();
        SimNode late = cluster.node(2);
        late.crash();
        late.restart();
        cluster.run(500 * MILLI);
        cluster.node(1).crash();
        long saved = cluster.savedMillis();
        cluster.run((9 + 3L * samples) * SECOND);
        for (int i = 1; i <= samples; i++) {
            Bytes bound = Bytes.ofLong((saved + i * 3_000L) * MILLI);
            cluster.store.apply(Op.Put.of(cluster.keys().timestamp(), bound));
        }
        cluster.run(100 * MILLI);

        cluster.raft.elect(late);
        cluster.await(late::serving);
        cluster.run(SECOND);

        long lag = late.wall() - physical(late);
        assertTrue(lag < 200, "behind by " + lag);
    }

    @Test
    void aSlowFirstWriteOfATermDoesNotHoldTimestampsBack() {
        SimCluster cluster = SimCluster.serving();
        SimNode slow = cluster.node(2);
        cluster.run(10 * SECOND);
        cluster.node(1).crash();
        cluster.run(5 * SECOND);
        long saved = cluster.savedMillis();
        cluster.raft.elect(slow);
        cluster.await(() -> cluster.savedMillis() > saved);
        slow.stallOwner(2 * SECOND);
        cluster.await(slow::serving);
        cluster.run(SECOND);

        long lag = slow.wall() - physical(slow);
        assertTrue(lag < 200, "behind by " + lag);
    }

    @Test
    void aNewLeaderWhoseClockIsBehindStartsAfterTheSavedWindow() {
        SimCluster cluster = SimCluster.serving();
        cluster.node(2).wallOffsetMillis = -HOUR_MILLIS;
        cluster.run(10 * SECOND);
        cluster.node(1).crash();
        long saved = cluster.savedMillis();
        cluster.run(1_100 * MILLI);
        cluster.raft.elect(cluster.node(2));
        long took = cluster.await(() -> cluster.node(2).serving());
        assertTrue(took <= 50 * MILLI);
        assertTrue(physical(cluster.node(2)) > saved);
        assertTrue(
                cluster.node(2).events.stream()
                        .anyMatch(PlacementEvent.ClockBehind.class::isInstance));
    }

    @ParameterizedTest
    @CsvSource({
        "deleted, gc/safe_point,                     %x",
        "deleted, raft/min_resolved_ts,              %x",
        "deleted, raft/external_timestamp,           %x",
        "deleted, keyspaces/gc_safe_point/00000007,  '{\"keyspace_id\":7,\"safe_point\":%d}'",
        "kept,    gc/safe_point,                     %x",
        "kept,    /tidb/store/gcworker/saved_safe_point, %d"
    })
    void aNewLeaderStartsAboveEveryStoredTimestamp(String bound, String path, String format) {
        SimCluster cluster = SimCluster.serving();
        long stored = cluster.node(1).wall() + 3 * HOUR_MILLIS;
        failOver(
                cluster, bound.equals("deleted"), path, format.formatted(Timestamps.of(stored, 0)));

        assertTrue(physical(cluster.node(2)) > stored);
        assertTrue(
                cluster.node(2).events.stream()
                        .anyMatch(PlacementEvent.BoundReplaced.class::isInstance));
    }

    @ParameterizedTest
    @CsvSource({
        "raft/min_resolved_ts,             ffffffffffffffff",
        "gc/safe_point,                    junk",
        "keyspaces/gc_safe_point/00000007, '{\"safe_point\":999999999999999999}'"
    })
    void valuesThatAreNoEvidenceDoNotMoveTheTimestamps(String path, String value) {
        SimCluster cluster = SimCluster.serving();
        failOver(cluster, false, path, value);

        assertTrue(physical(cluster.node(2)) < cluster.node(2).wall() + 5_000);
    }

    /** Every value that a client can store, with the format of its timestamp. */
    private static final Map<String, String> CLIENT_VALUES =
            new TreeMap<>(
                    Map.of(
                            "gc/safe_point", "%1$x",
                            "raft/min_resolved_ts", "%1$x",
                            "raft/external_timestamp", "%1$x",
                            "/tidb/store/gcworker/saved_safe_point", "%2$s",
                            "/tidb/server/minstartts/a", "%2$s",
                            "gc/safe_point/service/gc_worker", "{\"safe_point\":%2$s}",
                            "gc/safe_point/service/cdc", "{\"safe_point\":%2$s}",
                            "keyspaces/gc_safe_point/00000007", "{\"safe_point\":%2$s}",
                            "/keyspaces/tidb/7/tidb/store/gcworker/saved_safe_point", "%2$s"));

    private static void store(SimCluster cluster, String path, long timestamp) {
        put(
                cluster,
                path,
                CLIENT_VALUES.get(path).formatted(timestamp, Long.toUnsignedString(timestamp)));
    }

    private static void put(SimCluster cluster, String path, String value) {
        Bytes key = path.startsWith("/") ? Bytes.utf8(path) : cluster.keys().of(path);
        cluster.store.apply(Op.Put.of(key, Bytes.utf8(value)));
    }

    /** Moves the leadership between members 1 and 2, and returns the new leader. */
    private static SimNode changeLeader(SimCluster cluster) {
        SimNode old = cluster.node(cluster.node(1).serving() ? 1 : 2);
        SimNode next = cluster.node(old == cluster.node(1) ? 2 : 1);
        old.crash();
        cluster.run(1_100 * MILLI);
        cluster.raft.elect(next);
        cluster.await(next::serving);
        old.restart();
        return next;
    }

    @Test
    void noValueBeyondTheLimitMovesTheTimestamps() {
        for (String path : CLIENT_VALUES.keySet()) {
            SimCluster cluster = SimCluster.serving();
            long wall = cluster.node(1).wall();
            for (long wrong :
                    List.of(
                            Timestamps.of(wall + 25 * HOUR_MILLIS, 0),
                            wall * 1_000_000,
                            Long.MAX_VALUE,
                            Long.MIN_VALUE,
                            -1L)) {
                store(cluster, path, wrong);
                cluster.run(4 * SECOND);
                SimNode leader = changeLeader(cluster);
                assertTrue(physical(leader) < leader.wall() + 5_000, path + " " + wrong);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {86_400_000, 7_200_000, 600_000, 0, -1})
    void valuesJustInsideTheLimitDoNotAddUp(long gapMillis) {
        SimCluster cluster = SimCluster.serving();
        put(cluster, KeyPath.CONFIG, Long.toString(gapMillis));
        SimNode leader = cluster.node(1);
        for (int round = 0; round < 6; round++) {
            long base = round % 2 == 0 ? leader.wall() : physical(leader);
            long inside = base + gapMillis - 90_000;
            CLIENT_VALUES.keySet().forEach(path -> store(cluster, path, Timestamps.of(inside, 0)));
            // Long enough to lose the lead that any fast failover causes.
            cluster.run(20 * SECOND);
            leader = changeLeader(cluster);
            long lead = physical(leader) - leader.wall();
            assertTrue(lead <= Math.max(gapMillis, 5_000), "round " + round + ": " + lead);
            assertTrue(round % 2 == 1 || physical(leader) > inside);
        }
    }

    @Test
    void theLargestLimitDoesNotOverflow() {
        SimCluster cluster = SimCluster.serving();
        put(cluster, KeyPath.CONFIG, Long.toString(Long.MAX_VALUE));
        long stored = cluster.node(1).wall() + 100 * HOUR_MILLIS;
        store(cluster, "gc/safe_point", Timestamps.of(stored, 0));

        assertTrue(physical(changeLeader(cluster)) > stored);
    }

    @Test
    void aWrongValueIsLoggedAndDoesNotHideAPlausibleOne() {
        SimCluster cluster = SimCluster.serving();
        long wall = cluster.node(1).wall();
        store(cluster, "raft/min_resolved_ts", wall * 1_000_000);
        store(cluster, "gc/safe_point", Timestamps.of(wall + 3 * HOUR_MILLIS, 0));
        SimNode leader = changeLeader(cluster);

        assertEquals(4, (physical(leader) - wall) / HOUR_MILLIS);
        assertTrue(
                leader.events.stream()
                        .map(PlacementEvent::message)
                        .anyMatch(text -> text.contains("raft/min_resolved_ts ahead_of_clock=")));
    }

    @Test
    void aLostBoundIsReplacedByValuesBeyondTheLimit() {
        SimCluster cluster = SimCluster.serving();
        long stored = cluster.node(1).wall() + 1_000 * HOUR_MILLIS;
        failOver(cluster, true, "gc/safe_point", Long.toHexString(Timestamps.of(stored, 0)));

        assertTrue(physical(cluster.node(2)) > stored);
    }

    @Test
    void aLoweredBoundIsReplacedIfTheMemberSawTimestampsBeyondTheLimit() {
        SimCluster cluster = SimCluster.serving();
        long wall = cluster.node(1).wall();
        long ahead = Timestamps.of(wall + 1_000 * HOUR_MILLIS, 0);
        CompletableFuture<?> reset = cluster.node(1).driver().resetTimestamp(ahead, Long.MAX_VALUE);
        cluster.await(reset::isDone);
        cluster.run(5 * SECOND);
        long last = physical(cluster.node(1));
        cluster.store.apply(Op.Put.of(cluster.keys().timestamp(), Bytes.ofLong(wall * MILLI)));
        failOver(cluster, false, "gc/safe_point", Long.toHexString(ahead));

        assertTrue(physical(cluster.node(2)) > last);
    }

    @Test
    void aDeletedBoundDoesNotTakeTimestampsBackToTheClock() {
        SimCluster cluster = SimCluster.serving();
        long ahead = Timestamps.of(cluster.node(1).wall() + 3 * HOUR_MILLIS, 0);
        CompletableFuture<?> reset = cluster.node(1).driver().resetTimestamp(ahead, Long.MAX_VALUE);
        cluster.await(reset::isDone);
        cluster.run(5 * SECOND);
        long last = physical(cluster.node(1));
        failOver(cluster, true, "gc/safe_point", "0");

        assertTrue(physical(cluster.node(2)) > last);
    }

    /** Stores a value in a bootstrapped cluster, and makes member 2 the leader. */
    private static void failOver(
            SimCluster cluster, boolean deleteBound, String path, String value) {
        KeyPath keys = cluster.keys();
        cluster.node(1).crash();
        List<Op> writes = new ArrayList<>();
        writes.add(Op.Put.of(keys.cluster(), Bytes.utf8("cluster")));
        writes.add(
                Op.Put.of(
                        path.startsWith("/") ? Bytes.utf8(path) : keys.of(path),
                        Bytes.utf8(value)));
        if (deleteBound) {
            writes.add(Op.Delete.of(keys.timestamp()));
        }
        writes.forEach(cluster.store::apply);
        cluster.run(1_100 * MILLI);
        cluster.raft.elect(cluster.node(2));
        cluster.await(cluster.node(2)::serving);
    }

    @Test
    void aSaveWhoseAnswerIsLostIsAdoptedAndServiceGoesOn() {
        SimCluster cluster = SimCluster.serving();
        SimNode leader = cluster.node(1);
        cluster.run(SECOND);
        long term = cluster.leaderPair().createRevision();
        leader.loseWriteAnswers = true;
        long saved = cluster.savedMillis();
        cluster.await(() -> cluster.savedMillis() > saved);
        leader.loseWriteAnswers = false;
        for (int i = 0; i < 400; i++) {
            cluster.run(20 * MILLI);
            leader.driver().allocateTimestamps(1);
        }
        assertEquals(term, cluster.leaderPair().createRevision());
    }

    @Test
    void aWindowThatCannotBeExtendedStopsTheTimestampsAndThenTheTerm() {
        SimCluster cluster = SimCluster.serving();
        SimNode leader = cluster.node(1);
        cluster.run(SECOND);
        leader.refuseWrites = true;
        cluster.await(() ->
                leader.events.contains(new PlacementEvent.SteppedDown(StepDownReason.WINDOW_LOST)));
        assertFalse(leader.serving());
        leader.refuseWrites = false;
        cluster.await(leader::serving);
    }

    @Test
    void overwritingTheLeaderKeyEndsTheTerm() {
        SimCluster cluster = SimCluster.serving();
        SimNode leader = cluster.node(1);
        cluster.run(SECOND);
        // Overwrite the leader key's value, as an administrator could with etcdctl.
        cluster.store.apply(Op.Put.of(cluster.keys().leader(), Bytes.utf8("member 9")));
        cluster.await(() ->
                leader.events.contains(
                        new PlacementEvent.SteppedDown(StepDownReason.LEADER_KEY_LOST)));
        cluster.await(leader::serving);
        assertEquals(SimNode.memberValue(1), cluster.leaderPair().value());
    }

    @Test
    void externallyLoweringTheStoredTimestampEndsTheTerm() {
        SimCluster cluster = SimCluster.serving();
        SimNode leader = cluster.node(1);
        cluster.run(SECOND);
        cluster.store.apply(Op.Put.of(cluster.keys().timestamp(), Bytes.ofLong(1)));
        cluster.await(() ->
                leader.events.contains(
                        new PlacementEvent.SteppedDown(StepDownReason.LEADER_KEY_LOST)));
        cluster.await(leader::serving);
    }

    @ParameterizedTest
    @ValueSource(longs = {300, 1_000, 6_500})
    void theLeadOverTheClockDoesNotAddUpOverTransfers(long pauseMillis) {
        SimCluster cluster = SimCluster.serving();
        long last = 0;
        for (int i = 0; i < 40; i++) {
            SimNode next = cluster.node((i + 1) % 3 + 1);
            CompletableFuture<Void> moved =
                    cluster.node(i % 3 + 1).driver().transferLeader("pd" + ((i + 1) % 3 + 1));
            cluster.await(() -> moved.isDone() && next.driver().serving());
            long first = next.driver().allocateTimestamps(1);
            assertTrue(first > last, "transfer " + i);
            long lead = physical(next) - next.wall();
            assertTrue(lead <= 3_100, "transfer " + i + " leads by " + lead);
            cluster.run(pauseMillis * MILLI);
            last = next.driver().allocateTimestamps(1);
            assertTrue(pauseMillis < 3_100 || physical(next) <= next.wall(), "transfer " + i);
        }
    }

    @Test
    void aNewLeaderServesFullBatchesWhileItsClockCatchesUp() {
        SimCluster cluster = SimCluster.serving();
        CompletableFuture<Void> moved = cluster.node(1).driver().transferLeader("pd2");
        SimNode next = cluster.node(2);
        cluster.await(() -> moved.isDone() && next.driver().serving());
        long last = 0;
        for (int i = 0; i < 400; i++) {
            long timestamp = next.driver().allocateTimestamps(1 << 18);
            assertTrue(timestamp > last);
            last = timestamp;
            cluster.run(10 * MILLI);
        }
    }

    /** TiDB derives the timestamp of a stale read from the last one and the time since then. */
    @ParameterizedTest
    @ValueSource(ints = {3, 11, 40})
    void thePhysicalPartFollowsTheClockThroughTransfers(int stepsBetween) {
        SimCluster cluster = SimCluster.serving();
        long last = 0;
        for (int i = 0; i < 12; i++) {
            SimNode next = cluster.node((i + 1) % 3 + 1);
            CompletableFuture<Void> moved =
                    cluster.node(i % 3 + 1).driver().transferLeader("pd" + ((i + 1) % 3 + 1));
            cluster.await(() -> moved.isDone() && next.driver().serving());
            for (int step = 0; step < stepsBetween; step++) {
                assertTrue(next.driver().allocateTimestamps(1) > last);
                long lead = physical(next) - next.wall();
                assertTrue(Math.abs(lead) <= 100, "transfer " + i + " leads by " + lead);
                cluster.run(100 * MILLI);
                last = next.driver().allocateTimestamps(1);
            }
        }
    }
}
