package org.pdtoolkit.cluster.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.rule.LabelRecords;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.Recovery;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.keyspacepb.KeyspaceState;

class KeyspacesTest {
    private static final long NOW = 1_700_000_000_000L;

    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new KeyspaceRecords(() -> NOW), new LabelRecords(() -> NOW));
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final KeyspaceDirectory directory = new KeyspaceDirectory(cluster::records);
    private final Keyspaces keyspaces = new Keyspaces(cluster, directory, () -> NOW, timer);

    @BeforeEach
    void found() {
        new KeyspaceRecords(() -> NOW).missing(cluster.records()).forEach(cluster::with);
        settings("{\"wait-region-split\":false}");
    }

    @AfterEach
    void close() {
        timer.shutdownNow();
    }

    private void settings(String keyspace) {
        cluster.with(KeyPath.CONFIG, Bytes.utf8("{\"keyspace\":" + keyspace + "}"));
    }

    private String text(String path) {
        return cluster.records().get(path).toUtf8();
    }

    private KeyspaceMeta create(String name) {
        return keyspaces.create(OptionalLong.empty(), name, Map.of()).join();
    }

    private static String refusal(Supplier<CompletableFuture<?>> call) {
        RuntimeException thrown = assertThrows(RuntimeException.class, () -> call.get().join());
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        assertEquals(ApiException.class, cause.getClass());
        return cause.getMessage();
    }

    @Test
    void theGcModeCannotChangeInEitherDirection() {
        keyspaces
                .create(OptionalLong.empty(), "own", Map.of("gc_management_type", "keyspace_level"))
                .join();
        create("shared");
        String expected =
                "[PD:keyspace:ErrUnsupportedOperationInKeyspace]gc_management_type cannot change"
                        + " from or to keyspace_level after the keyspace is created";
        assertEquals(expected, refusal(() -> setGcMode("own", Optional.empty())));
        assertEquals(expected, refusal(() -> setGcMode("own", Optional.of("unified"))));
        assertEquals(
                "[PD:keyspace:ErrUnsupportedOperationInKeyspace]keyspace level GC",
                refusal(() -> setGcMode("shared", Optional.of("keyspace_level"))));
        setGcMode("shared", Optional.of("unified")).join();
    }

    private CompletableFuture<KeyspaceMeta> setGcMode(String name, Optional<String> mode) {
        return keyspaces.updateConfig(name, Map.of("gc_management_type", mode), Map.of());
    }

    @Test
    void anIdChosenByAClientDoesNotBlockAllocation() {
        keyspaces.create(OptionalLong.of(1), "chosen", Map.of()).join();
        assertEquals(2, create("next").getId());
    }

    @ParameterizedTest
    @ValueSource(strings = {"keyspaces/meta/00000001", "keyspaces/id/shop"})
    void anUnreadableRecordIsReportedAndRepairedByCreatingItAgain(String path) {
        create("shop");
        cluster.with(path, Bytes.utf8("junk")).with("keyspaces/alloc_id", Bytes.utf8("junk"));
        assertTrue(cluster.scheduling.cluster().failures().isInvalid(path));
        assertEquals(2, create("other").getId());
        assertEquals("other", directory.from(2, 1).get(0).getName());
        assertEquals(3, directory.all().size() + directory.unreadableIds().size());
        assertTrue(
                refusal(() -> keyspaces.create(OptionalLong.empty(), "shop", Map.of()))
                        .contains(path));
        keyspaces.create(OptionalLong.of(1), "shop", Map.of()).join();
        assertEquals(1, directory.named("shop").orElseThrow().getId());
    }

    @Test
    void preAllocatedKeyspacesAreCreatedOnce() {
        create("b");
        settings("{\"pre-alloc\":[\"a\",\"b\",\"DEFAULT\",\"a\",\"no name\",\"c\"]}");
        KeyspaceRecords reader = new KeyspaceRecords(() -> NOW);
        reader.missing(cluster.records()).forEach(cluster::with);
        assertEquals(
                List.of("DEFAULT", "b", "a", "c"),
                directory.all().stream().map(KeyspaceMeta::getName).toList());
        assertEquals(KeyspaceState.ENABLED, directory.get(3).orElseThrow().getState());
        assertEquals(Map.of(), reader.missing(cluster.records()));
    }

    @Test
    void aNewClusterHasTheDefaultKeyspace() {
        KeyspaceMeta keyspace = directory.get(0).orElseThrow();
        assertEquals("DEFAULT", keyspace.getName());
        assertEquals(KeyspaceState.ENABLED, keyspace.getState());
        assertEquals(Map.of("region_bound_type", "txn"), keyspace.getConfigMap());
        assertTrue(keyspace.hasId());
    }

    @Test
    void keysAndValuesMatchPd() {
        assertEquals(1, create("shop").getId());
        assertEquals("1", text("keyspaces/id/shop"));
        assertEquals(1, cluster.records().get("keyspaces/alloc_id").toLong());
        assertTrue(cluster.records().paths().contains("keyspaces/meta/00000001"));
        assertEquals(
                "{\"id\":\"keyspaces/1\",\"index\":0,\"labels\":[{\"key\":\"id\",\"value\":\"1\"}],"
                        + "\"rule_type\":\"key-range\",\"data\":[{\"start_key\":"
                        + "\"7200000100000000fb\",\"end_key\":\"7200000200000000fb\"},"
                        + "{\"start_key\":"
                        + "\"7800000100000000fb\",\"end_key\":\"7800000200000000fb\"}]}",
                text("region_label/keyspaces/1"));
    }

    @Test
    void regionsAreSplitBetweenKeyspaces() {
        create("shop");
        List<String> keys =
                cluster.scheduling.cluster().labels().splitKeys(KeySpan.ALL).stream()
                        .map(Bytes::toHex)
                        .toList();
        assertEquals(
                List.of(
                        "7200000100000000fb",
                        "7200000200000000fb",
                        "7800000000000000fb",
                        "7800000100000000fb",
                        "7800000200000000fb"),
                keys);
    }

    @Test
    void theLastKeyspaceEndsWhereAnotherKindOfKeysBegins() {
        KeySpan span = KeyspaceBounds.of(KeyspaceDirectory.ID_MAX, KeyspaceBounds.Kind.TXN);
        assertEquals("78ffffff00000000fb", span.start().toHex());
        assertEquals("7900000000000000fb", span.end().toHex());
        assertEquals('r', KeyspaceBounds.of(1, KeyspaceBounds.Kind.RAW).start().at(0));
    }

    @Test
    void namesAndIdsAreUnique() {
        create("shop");
        String exists = "[PD:keyspace:ErrKeyspaceExists]keyspace already exists";
        assertEquals(
                exists, refusal(() -> keyspaces.create(OptionalLong.empty(), "shop", Map.of())));
        assertEquals(exists, refusal(() -> keyspaces.create(OptionalLong.of(1), "bar", Map.of())));
        assertEquals(9, keyspaces.create(OptionalLong.of(9), "bar", Map.of()).join().getId());
        assertEquals(2, create("next").getId());
    }

    @Test
    void aNameMayHave255Characters() {
        assertEquals(255, create("n".repeat(255)).getName().length());
        assertTrue(
                refusal(() -> keyspaces.create(OptionalLong.empty(), "n".repeat(256), Map.of()))
                        .startsWith("illegal keyspace name"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "DEFAULT", "a/b", "ü"})
    void invalidNamesAreRejected(String name) {
        assertTrue(
                refusal(() -> keyspaces.create(OptionalLong.empty(), name, Map.of()))
                        .startsWith("illegal keyspace name " + name + ", "));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    FROM,      MAY BECOME
                    ENABLED,   ENABLED DISABLED
                    DISABLED,  ENABLED DISABLED ARCHIVED
                    ARCHIVED,  ARCHIVED TOMBSTONE
                    TOMBSTONE, TOMBSTONE
                    """)
    void onlyAllowedStateTransitionsSucceed(KeyspaceState from, String next) {
        KeyspaceMeta keyspace = KeyspaceMeta.newBuilder().setId(1).setState(from).build();
        for (int to = 0; to <= 4; to++) {
            KeyspaceState state = KeyspaceState.forNumber(to);
            int number = to;
            if (state != null && List.of(next.split(" ")).contains(state.name())) {
                assertEquals(state, KeyspaceRules.withState(keyspace, to, 5).getState());
            } else {
                assertEquals(
                        "cannot change keyspace state from "
                                + from
                                + " to "
                                + (state == null ? "4" : state.name()),
                        assertThrows(
                                        ApiException.class,
                                        () -> KeyspaceRules.withState(keyspace, number, 5))
                                .getMessage());
            }
        }
    }

    @Test
    void anUnchangedStateIsStillWrittenForWatchers() {
        KeyspaceMeta shop = create("shop");
        int before = cluster.written;
        assertEquals(shop, keyspaces.updateState(shop.getId(), KeyspaceState.ENABLED_VALUE).join());
        assertEquals(before + 1, cluster.written);
    }

    @Test
    void theDefaultKeyspaceStaysAsItIs() {
        String fixed =
                "[PD:keyspace:ErrModifyDefaultKeyspace]cannot modify default keyspace's state";
        assertEquals(fixed, refusal(() -> keyspaces.updateState(0, KeyspaceState.DISABLED_VALUE)));
        assertEquals(
                fixed, refusal(() -> keyspaces.updateState("DEFAULT", KeyspaceState.DISABLED)));
        assertEquals(
                "[PD:keyspace:ErrKeyspaceNotFound]keyspace does not exist",
                refusal(() -> keyspaces.updateState(99, KeyspaceState.DISABLED_VALUE)));
    }

    @Test
    void settingsChangeOnlyAsExpected() {
        create("shop");
        keyspaces.updateConfig(
                "shop", Map.of("c", Optional.of("3"), "x", Optional.empty()), Map.of());
        String lead =
                "[PD:keyspace:ErrKeyspaceConfigPreconditionFailed]keyspace config precondition"
                        + " failed, ";
        Map<String, Optional<String>> change = Map.of("d", Optional.of("4"));
        assertEquals(
                lead + "key=c expected=4 actual=3",
                refusal(() ->
                        keyspaces.updateConfig("shop", change, Map.of("c", Optional.of("4")))));
        assertEquals(
                lead + "c must be absent",
                refusal(() ->
                        keyspaces.updateConfig("shop", change, Map.of("c", Optional.empty()))));
        assertEquals(
                lead + "e does not exist",
                refusal(() ->
                        keyspaces.updateConfig("shop", change, Map.of("e", Optional.of("4")))));
        assertEquals(
                Map.of("c", "3", "d", "4"),
                keyspaces
                        .updateConfig("shop", change, Map.of("c", Optional.of("3")))
                        .join()
                        .getConfigMap());
    }

    private static Region region(long id, String start, String end) {
        return Region.builder(id)
                .span(new KeySpan(hex(start), hex(end)))
                .epoch(new Epoch(1, 1))
                .build();
    }

    private static Bytes hex(String text) {
        return Bytes.wrap(HexFormat.of().parseHex(text));
    }

    @Test
    void aNewKeyspaceWaitsUntilRegionsAreSplitThere() throws Exception {
        settings("{\"check-region-split-interval\":\"1ms\"}");
        CompletableFuture<KeyspaceMeta> created =
                keyspaces.create(OptionalLong.empty(), "shop", Map.of());
        assertFalse(created.isDone());
        assertEquals(KeyspaceState.DISABLED, directory.named("shop").orElseThrow().getState());
        assertFalse(KeyspaceBounds.isSplit(cluster.regions(), 1));
        splitAtFirstKeyspace();
        assertEquals(KeyspaceState.ENABLED, created.get().getState());
        assertTrue(KeyspaceBounds.isSplit(cluster.regions(), 1));
    }

    @ParameterizedTest
    @CsvSource({
        "false, 7800000200000000fb, 1",
        "true,  7800000100000000fb, 1",
        "true,  7800000100000000fb 7800000200000000fb, 2",
        "true,  7800000174800000ff 7200000300000000fb, 3",
        "true,  7800000200000000fb 7800000300000000fb 7800000900000000fb, 3"
    })
    void afterARecoveryIdsWithRegionsOfTheirOwnAreSkipped(
            boolean recovered, String boundaries, long expected) {
        if (recovered) {
            cluster.with(
                    KeyPath.RECOVERED,
                    new Recovery(Recovery.Cause.RESTORE, 1, NOW, 0, 0, 1, 1).encode());
        }
        String start = "";
        int regionId = 1;
        for (String end : new TreeSet<>(List.of(boundaries.split(" ", -1)))) {
            cluster.submitHeartbeat(region(regionId++, start, end));
            start = end;
        }
        cluster.submitHeartbeat(region(regionId, start, ""));

        assertEquals(expected, create("shop").getId());
    }

    private void splitAtFirstKeyspace() {
        cluster.submitHeartbeat(region(4, "", "7200000100000000fb"));
        cluster.submitHeartbeat(region(5, "7200000100000000fb", "7200000200000000fb"));
        cluster.submitHeartbeat(region(1, "7200000200000000fb", "7800000100000000fb"));
        cluster.submitHeartbeat(region(2, "7800000100000000fb", "7800000200000000fb"));
        cluster.submitHeartbeat(region(3, "7800000200000000fb", ""));
    }

    @Test
    void aKeyspaceThatIsArchivedWhileItWaitsIsStillCreated() throws Exception {
        settings("{\"check-region-split-interval\":\"1ms\"}");
        CompletableFuture<KeyspaceMeta> created =
                keyspaces.create(OptionalLong.empty(), "shop", Map.of());
        keyspaces.updateState("shop", KeyspaceState.ARCHIVED).join();
        splitAtFirstKeyspace();
        assertEquals(KeyspaceState.ARCHIVED, created.get().getState());
    }

    @Test
    void aLeaderThatStepsDownDuringTheWaitDoesNotDenyThatTheKeyspaceExists() {
        settings("{\"check-region-split-interval\":\"1ms\"}");
        AtomicBoolean leads = new AtomicBoolean(true);
        PlacementException notLeader =
                new PlacementException(PlacementError.NOT_LEADER, "not leader");
        Keyspaces onOldLeader =
                new Keyspaces(
                        cluster,
                        new KeyspaceDirectory(() -> leads.get() ? cluster.records() : Records.NONE),
                        () -> NOW,
                        timer);
        CompletableFuture<KeyspaceMeta> created =
                onOldLeader.create(OptionalLong.empty(), "shop", Map.of());
        leads.set(false);
        cluster.failure = notLeader;
        splitAtFirstKeyspace();
        assertEquals(
                notLeader, assertThrows(ExecutionException.class, () -> created.get()).getCause());
    }

    @Test
    void aSplitTimeoutRemovesTheKeyspace() {
        settings(
                "{\"check-region-split-interval\":\"1ms\",\"wait-region-split-timeout\":\"20ms\"}");
        CompletableFuture<KeyspaceMeta> created =
                keyspaces.create(OptionalLong.empty(), "shop", Map.of());
        Throwable failure = assertThrows(ExecutionException.class, () -> created.get()).getCause();
        assertEquals(
                "[PD:keyspace:ErrRegionSplitTimeout]region split timeout", failure.getMessage());
        assertTrue(directory.named("shop").isEmpty());
        assertNull(cluster.records().get("region_label/keyspaces/1"));
    }
}
