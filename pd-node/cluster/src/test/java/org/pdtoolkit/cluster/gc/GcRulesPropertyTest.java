package org.pdtoolkit.cluster.gc;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;

/** Checks that the GC invariants hold under random valid and invalid requests. */
class GcRulesPropertyTest {
    private static final int STEPS = 20_000;
    private static final String[] IDS = {"a", "b", "c", "d", ""};

    private long now = 1_000_000;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void protectedTimestampsStayReadable(long seed) {
        SplittableRandom chance = new SplittableRandom(seed);
        GcState state = GcState.ofSafePoints(0, 0);
        int moves = 0;
        int refusals = 0;
        for (int step = 0; step < STEPS; step++) {
            now += chance.nextInt(3_000);
            GcState before = state;
            GcState after;
            try {
                after = request(before, chance).get().next();
            } catch (GcRuleException refused) {
                refusals++;
                continue;
            }
            check(before, after, "seed " + seed + ", step " + step);
            moves += before.txnSafePoint() == after.txnSafePoint() ? 0 : 1;
            state = after;
        }
        assertTrue(moves > STEPS / 100, "the safe point hardly moved: " + moves);
        assertTrue(refusals > STEPS / 100, "hardly anything was refused: " + refusals);
    }

    private Supplier<GcChange<?>> request(GcState state, SplittableRandom chance) {
        Bytes id = Bytes.utf8(IDS[chance.nextInt(IDS.length)]);
        long near = Math.max(0, state.txnSafePoint() + chance.nextInt(-10, 40));
        long ttl = chance.nextInt(10) == 0 ? Barrier.NEVER : chance.nextInt(-1, 20);
        return switch (chance.nextInt(7)) {
            case 0, 1 -> () -> GcRules.advanceTxnSafePoint(state, near, GcTime.at(now));
            case 2 -> () -> GcRules.advanceGcSafePoint(state, near);
            case 3 -> () -> GcRules.raiseGcSafePoint(state, near, GcTime.at(now));
            case 4 -> () -> GcRules.setBarrier(state, id, near, ttl, GcTime.at(now));
            case 5 ->
                    () ->
                            GcRules.setGlobalBarrier(
                                    state,
                                    id,
                                    near,
                                    ttl,
                                    GcTime.at(now),
                                    new GcRules.OwnedTxnSafePoint(state.txnSafePoint(), "all"));
            default ->
                    chance.nextBoolean()
                            ? () -> GcRules.deleteBarrier(state, id)
                            : () -> GcRules.deleteGlobalBarrier(state, id);
        };
    }

    private void check(GcState before, GcState after, String at) {
        assertTrue(after.txnSafePoint() >= before.txnSafePoint(), at + ": txn safe point fell");
        assertTrue(after.gcSafePoint() >= before.gcSafePoint(), at + ": GC safe point fell");
        assertTrue(after.gcSafePoint() <= after.txnSafePoint(), at + ": GC ahead of transactions");
        for (Barrier barrier : after.barriers().values()) {
            assertTrue(
                    barrier.expired(GcTime.at(now)) || after.txnSafePoint() <= barrier.ts(),
                    at + ": past barrier " + barrier);
        }
        for (Barrier barrier : after.globalBarriers().values()) {
            assertTrue(
                    barrier.expired(GcTime.at(now)) || after.txnSafePoint() <= barrier.ts(),
                    at + ": past global barrier " + barrier);
        }
    }
}
