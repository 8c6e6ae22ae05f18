package org.pdtoolkit.placement.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.placement.sim.SimCluster;
import org.pdtoolkit.placement.sim.SimNode;
import org.pdtoolkit.placement.sim.SimRegions;
import org.pdtoolkit.placement.sim.World;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Failures.InvalidRecord;

/**
 * Tests changes to the persisted cluster metadata that are large, interrupted, delayed or invalid.
 */
class RecordChangesTest {
    private static final long MILLI = World.MILLI;
    private static final int FIRST = 10;

    /** Enough records that one change is split into three transactions. */
    private static final int MANY = 2_100;

    private SimCluster cluster = SimCluster.serving();

    private <T> T join(CompletableFuture<T> call) {
        cluster.await(call::isDone);
        return call.join();
    }

    private SimNode bootstrap() {
        cluster.await(() -> cluster.servingNode().isPresent());
        SimNode leader = cluster.servingNode().orElseThrow();
        Bytes any = Bytes.utf8("encoded");
        join(leader.driver().bootstrap(any, 1, SimRegions.record("one"), 2, any));
        return leader;
    }

    private SimNode failOver(SimNode leader) {
        leader.crash();
        cluster.run(1_100 * MILLI);
        SimNode next = cluster.node(2);
        cluster.raft.elect(next);
        cluster.await(next::serving);
        return next;
    }

    private static CompletableFuture<Boolean> set(SimNode node, int count, String value) {
        Change.Writes writes = new Change.Writes();
        for (int id = FIRST; id < FIRST + count; id++) {
            writes.put(KeyPath.storePath(id), SimRegions.record(value));
        }
        return node.regions().cluster.change(state -> writes.returning(true));
    }

    /** Returns, for each value, how many of the records written by {@link #set} have that value. */
    private static Map<String, Integer> count(Function<String, Bytes> byPath) {
        Map<String, Integer> counts = new TreeMap<>();
        for (int id = FIRST; id < FIRST + MANY; id++) {
            Bytes value = byPath.apply(KeyPath.storePath(id));
            counts.merge(value == null ? "none" : value.toUtf8(), 1, Integer::sum);
        }
        return counts;
    }

    private Map<String, Integer> stored() {
        return count(path -> {
            KeyValue pair = cluster.store.get(cluster.keys().of(path));
            return pair == null ? null : pair.value();
        });
    }

    private static Map<String, Integer> loaded(SimNode node) {
        return count(node.regions().cluster.records()::get);
    }

    private long journalKeys() {
        Bytes journal = cluster.keys().journal();
        return cluster.store.pairs().keySet().stream().filter(k -> k.startsWith(journal)).count();
    }

    /**
     * Waits until all earlier metadata changes, and the recovery of any interrupted one, have
     * finished.
     */
    private void drain(SimNode node) {
        join(node.regions().cluster.change(state -> Change.none(true)));
    }

    @Test
    void aLargeChangeIsAllOrNothingWhereverItsLeaderCrashes() {
        Set<String> outcomes = new TreeSet<>();
        boolean finished = false;
        for (int writes = 0; !finished; writes++) {
            cluster = SimCluster.serving();
            SimNode leader = bootstrap();
            join(set(leader, MANY, "old"));
            leader.writeDelayNanos = 2 * MILLI;
            long until = cluster.store.writes + writes;
            CompletableFuture<Boolean> change = set(leader, MANY, "new");
            cluster.await(() -> cluster.store.writes >= until || change.isDone());
            finished = change.isDone();
            boolean torn = stored().size() > 1;

            SimNode next = failOver(leader);
            Map<String, Integer> first = loaded(next);
            assertEquals(1, first.size(), "after " + writes + " writes: " + first);
            assertTrue(!finished || first.containsKey("new"), "an acknowledged change is lost");
            drain(next);
            assertEquals(first, stored());
            assertEquals(0, journalKeys());
            outcomes.add(first.keySet() + (torn ? " from the journal" : ""));
        }
        assertEquals(Set.of("[old]", "[new]", "[new] from the journal"), outcomes);
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 4);
    }

    /**
     * Runs against a KV store that loses requests, times them out, or applies them seconds after
     * they timed out.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void memoryNeverShowsPartOfAChangeOnAFaultyStore(long seed) {
        cluster = new SimCluster(seed, 3);
        bootstrap();
        cluster.nodes.forEach(node -> node.chaos = 1);
        for (int i = 0; i < 12; i++) {
            cluster.await(() -> cluster.servingNode().isPresent());
            SimNode leader = cluster.servingNode().orElseThrow();
            CompletableFuture<Boolean> change = set(leader, MANY, "v" + i);
            cluster.await(change::isDone);
            cluster.nodes.forEach(node -> assertEquals(1, loaded(node).size(), "" + loaded(node)));
        }
        cluster.nodes.forEach(node -> node.chaos = 0);
        cluster.run(20 * World.SECOND);
        assertEquals(stored(), loaded(cluster.servingNode().orElseThrow()));
        assertEquals(1, stored().size());
        assertEquals(0, journalKeys());
    }

    @Test
    void aWriteThatTimedOutCannotOverwriteALaterOne() {
        SimNode leader = bootstrap();
        leader.writeDelayNanos = 2_500 * MILLI;
        CompletableFuture<Boolean> late = set(leader, 1, "late");
        cluster.run(MILLI);
        leader.writeDelayNanos = 0;
        assertThrows(CompletionException.class, () -> join(late));
        join(set(leader, 1, "later"));
        cluster.run(World.SECOND);
        assertEquals(1, stored().get("later"));
        assertEquals(stored(), loaded(leader));
    }

    @Test
    void recordsThatExceedOneResponseAreLoadedInPages() {
        SimNode leader = bootstrap();
        join(set(leader, MANY, "v"));
        cluster.store.responseKeysMax = 300;
        assertEquals(Map.of("v", MANY), loaded(failOver(leader)));
    }

    @Test
    void aChangeWithOneInvalidOrOversizedRecordStoresNothing() {
        SimNode leader = bootstrap();
        for (Bytes bad : List.of(SimRegions.INVALID, Bytes.wrap(new byte[8 << 20]))) {
            Change.Writes writes =
                    new Change.Writes()
                            .put(KeyPath.storePath(FIRST), SimRegions.record("good"))
                            .put(KeyPath.storePath(FIRST + 1), bad);
            assertThrows(
                    CompletionException.class,
                    () -> join(leader.regions().cluster.change(state -> writes.returning(true))));
            assertEquals(Map.of("none", MANY), stored());
        }
    }

    @Test
    void aRecordThatCrashesItsReaderIsSkippedUntilItIsCorrected() {
        SimNode leader = bootstrap();
        join(set(leader, 3, "good"));
        cluster.store.apply(Op.Put.of(cluster.keys().store(FIRST), SimRegions.INVALID));
        cluster.store.apply(Op.Put.of(cluster.keys().journalBatch(0), Bytes.utf8("garbage")));
        cluster.store.apply(Op.Put.of(cluster.keys().journalCommit(), Bytes.EMPTY));
        List<String> failed = new ArrayList<>();
        cluster.node(2).regions().onFailure = (source, cause) -> failed.add(source);

        SimNode next = failOver(leader);
        Scheduling state = join(next.regions().cluster.query(Function.identity()));
        assertEquals(List.of("records", "records"), failed, "the journal and the record");
        assertEquals(
                List.of(KeyPath.storePath(FIRST)),
                state.cluster().failures().invalidRecords().stream()
                        .map(InvalidRecord::path)
                        .toList());
        assertTrue(state.cluster().failures().blocksScheduling());
        assertNull(state.cluster().stores().get(FIRST));
        assertEquals("good", state.cluster().stores().get(FIRST + 2).info().address());

        join(set(next, 1, "corrected"));
        assertFalse(state.cluster().failures().blocksScheduling());
        assertEquals("corrected", state.cluster().stores().get(FIRST).info().address());
        assertEquals(0, journalKeys());
    }
}
