package org.pdtoolkit.cluster.gc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.gc.GcRuleException.Reason;

class GcRulesTest {
    private static final GcTime NOW = GcTime.at(1_000_500);

    /** Parses space-separated barriers, each {@code id:ts} or {@code id:ts:expirySeconds}. */
    private static Map<Bytes, Barrier> barriers(String text) {
        List<Barrier> barriers =
                Arrays.stream(text.split(" "))
                        .filter(part -> !part.isEmpty())
                        .map(part -> part.split(":"))
                        .map(part ->
                                new Barrier(
                                        Bytes.utf8(part[0]),
                                        Long.parseUnsignedLong(part[1]),
                                        part.length > 2 ? Long.parseLong(part[2]) : Barrier.NEVER))
                        .toList();
        return GcState.byId(barriers);
    }

    private static GcState state(long txn, long gc, String barriers) {
        return new GcState(txn, gc, barriers(barriers), Map.of(), Optional.empty());
    }

    private static void refused(Reason reason, String arguments, Runnable request) {
        GcRuleException refused = assertThrows(GcRuleException.class, request::run);
        assertEquals(reason, refused.reason());
        assertEquals(arguments, String.join(" ", refused.arguments()));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    TXN | BARRIERS        | GLOBAL | SESSION | TARGET | REACHED | BLOCKER
                    100 | ''              | ''     | 0       | 150    | 150     | ''
                    100 | ''              | ''     | 0       | 100    | 100     | ''
                    100 | a:130 b:120     | ''     | 0       | 150    | 120     | BARRIER b
                    100 | a:150           | ''     | 0       | 150    | 150     | ''
                    # One that has run out; the clock stands at 1000.5 seconds.
                    100 | a:120:1000      | ''     | 0       | 150    | 150     | ''
                    100 | a:120:1001      | ''     | 0       | 150    | 120     | BARRIER a
                    100 | a:130           | g:120  | 0       | 150    | 120     | GLOBAL_BARRIER g
                    100 | a:120           | g:120  | 0       | 150    | 120     | BARRIER a
                    100 | a:130           | g:140  | 110     | 150    | 110     | SESSION tidb
                    # Behind the safe point already: it stays where it is.
                    100 | a:90            | ''     | 0       | 150    | 100     | BARRIER a
                    100 | ''              | ''     | 50      | 150    | 100     | SESSION tidb
                    # The collector's own holds nothing back.
                    100 | gc_worker:100   | ''     | 0       | 150    | 150     | ''
                    # Timestamps are unsigned: this is the largest.
                    100 | ''              | ''     | 0       | -1     | -1      | ''
                    """)
    void theTxnSafePointAdvancesToTheOldestBlocker(
            String txn,
            String barriers,
            String global,
            long session,
            String target,
            String reached,
            String blocker) {
        GcState before =
                new GcState(
                        Long.parseUnsignedLong(txn),
                        0,
                        barriers(barriers),
                        barriers(global),
                        Optional.of(new GcState.Session(Bytes.utf8("tidb"), session)));
        GcChange<GcRules.TxnAdvance> change =
                GcRules.advanceTxnSafePoint(before, Long.parseLong(target), NOW);
        assertEquals(Long.parseLong(reached), change.result().reached());
        assertEquals(change.result().reached(), change.next().txnSafePoint());
        assertEquals(
                blocker, change.result().blocker().map(b -> b.kind() + " " + b.id()).orElse(""));
    }

    @Test
    void anAdvanceRemovesExpiredBarriers() {
        GcState before =
                new GcState(1, 1, barriers("a:5:9 b:5"), barriers("g:5:9 h:6"), Optional.empty());
        GcState after = GcRules.advanceTxnSafePoint(before, 9, NOW).next();
        assertEquals(Set.of(Bytes.utf8("b")), after.barriers().keySet());
        assertEquals(Set.of(Bytes.utf8("h")), after.globalBarriers().keySet());
    }

    @Test
    void theGcWorkerBarrierFollowsTheTxnSafePoint() {
        GcState after =
                GcRules.advanceTxnSafePoint(state(100, 0, "a:120 gc_worker:90"), 150, NOW).next();
        assertEquals(
                new Barrier(GcRules.GC_WORKER, 120, Barrier.NEVER),
                after.barriers().get(GcRules.GC_WORKER));
    }

    @Test
    void safePointsDoNotMoveBack() {
        GcState state = state(100, 80, "");
        refused(
                Reason.TXN_SAFE_POINT_DECREASES,
                "100 99",
                () -> GcRules.advanceTxnSafePoint(state, 99, NOW));
        refused(
                Reason.GC_SAFE_POINT_DECREASES,
                "80 79",
                () -> GcRules.advanceGcSafePoint(state, 79));
        refused(
                Reason.GC_SAFE_POINT_BEYOND_TXN,
                "80 101 100",
                () -> GcRules.advanceGcSafePoint(state, 101));
        assertEquals(100, GcRules.advanceGcSafePoint(state, 100).next().gcSafePoint());
    }

    @Test
    void aSmallerLegacyTargetReturnsTheCurrentSafePoint() {
        GcState state = state(100, 80, "");
        assertEquals(80, GcRules.raiseGcSafePoint(state, 70, NOW).result().reached());
        assertEquals(state, GcRules.raiseGcSafePoint(state, 70, NOW).next());
        assertEquals(90, GcRules.raiseGcSafePoint(state, 90, NOW).next().gcSafePoint());
    }

    @Test
    void aLegacyTargetAdvancesBothSafePointsUpToABarrier() {
        GcState state = state(100, 80, "a:120");
        assertEquals(state(101, 101, "a:120"), GcRules.raiseGcSafePoint(state, 101, NOW).next());
        assertEquals(state(120, 120, "a:120"), GcRules.raiseGcSafePoint(state, 150, NOW).next());
    }

    @Test
    void aBarrierLivesAtLeastAsLongAsAskedFor() {
        Barrier barrier = GcRules.setBarrier(state(0, 0, ""), Bytes.utf8("a"), 5, 10, NOW).result();
        assertEquals(1_011, barrier.expirySeconds());
        assertEquals(10, barrier.ttlSeconds(NOW));
        assertFalse(barrier.expired(GcTime.at(NOW.wallMillis() + 10_000)));
        assertTrue(barrier.expired(GcTime.at(NOW.wallMillis() + 10_501)));
        assertEquals(0, barrier.ttlSeconds(GcTime.at(NOW.wallMillis() + 99_000)));
        Barrier eternal =
                GcRules.setBarrier(state(0, 0, ""), Bytes.utf8("a"), 5, 9_223_372_037L, NOW)
                        .result();
        assertEquals(Barrier.NEVER, eternal.expirySeconds());
        assertEquals(Barrier.NEVER, eternal.ttlSeconds(NOW));
        assertFalse(eternal.expired(new GcTime(Long.MAX_VALUE, Long.MAX_VALUE)));
    }

    @Test
    void invalidBarriersAreRejected() {
        GcState state = state(100, 0, "a:150");
        refused(
                Reason.BARRIER_TOO_LATE,
                "99 100",
                () -> GcRules.setBarrier(state, Bytes.utf8("b"), 99, 1, NOW));
        refused(
                Reason.ARGUMENT,
                "ttl 0s",
                () -> GcRules.setBarrier(state, Bytes.utf8("b"), 150, -1, NOW));
        refused(
                Reason.ARGUMENT,
                "barrierID ",
                () -> GcRules.setBarrier(state, Bytes.utf8(""), 150, 1, NOW));
        refused(
                Reason.BARRIER_ID_RESERVED,
                "gc_worker",
                () -> GcRules.deleteBarrier(state, GcRules.GC_WORKER));
        GcRules.OwnedTxnSafePoint newest = new GcRules.OwnedTxnSafePoint(120, "shop");
        refused(
                Reason.GLOBAL_BARRIER_TOO_LATE,
                "119 120 shop",
                () -> GcRules.setGlobalBarrier(state, Bytes.utf8("g"), 119, 1, NOW, newest));
        assertEquals(
                Set.of(Bytes.utf8("g")),
                GcRules.setGlobalBarrier(state, Bytes.utf8("g"), 120, 1, NOW, newest)
                        .next()
                        .globalBarriers()
                        .keySet());
    }

    @Test
    void aBarrierCanBeReplacedAndDeletedTwice() {
        GcState state = state(100, 0, "a:150");
        GcState older = GcRules.setBarrier(state, Bytes.utf8("a"), 110, 1, NOW).next();
        assertEquals(110, older.barriers().get(Bytes.utf8("a")).ts());
        GcChange<Optional<Barrier>> deleted = GcRules.deleteBarrier(older, Bytes.utf8("a"));
        assertEquals(110, deleted.result().orElseThrow().ts());
        assertEquals(
                new GcChange<>(deleted.next(), Optional.empty()),
                GcRules.deleteBarrier(deleted.next(), Bytes.utf8("a")));
    }
}
