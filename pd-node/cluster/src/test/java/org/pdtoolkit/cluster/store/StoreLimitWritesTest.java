package org.pdtoolkit.cluster.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigDocument.StoreLimit;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.cluster.record.StoreLimitConfig;
import org.pdtoolkit.cluster.settings.ReplicatedConfig;
import org.pdtoolkit.cluster.settings.TemporarySettings;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.store.StoreLimits;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;

/**
 * Checks that a store's limit is persisted only if it differs from the default for that store; see
 * {@code StoreLimitConfig}.
 */
class StoreLimitWritesTest {
    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new ConfigRecords(), new StoreRecords());
    private final StoreDirectory stores = new StoreDirectory(cluster);
    private final StoreChanges changes = new StoreChanges(cluster, stores);
    private final ReplicatedConfig config =
            new ReplicatedConfig(cluster, null, new TemporarySettings(() -> 0), () -> 0);

    private void put(long id, String engine) {
        Store store =
                Store.newBuilder()
                        .setId(id)
                        .setAddress("store" + id + ":20160")
                        .setVersion("8.5.0")
                        .addLabels(StoreLabel.newBuilder().setKey("engine").setValue(engine))
                        .build();
        new StoreRegistration(cluster, stores).register(store).join();
    }

    private void remove(long id) {
        changes.remove(id, false).join();
    }

    /**
     * Asserts that the store limit API, the config API and the scheduling state all show this
     * limit.
     */
    private void assertLimit(long id, double addPeer, double removePeer) {
        StoreLimit expected = new StoreLimit(addPeer, removePeer);
        StoreLimits applied = cluster.scheduling.cluster().limits();
        assertEquals(expected, changes.limits(false).get(id));
        assertEquals(expected, config.read().join().storeLimit(id));
        assertEquals(addPeer, applied.rate(id, StoreLimits.Change.ADD_PEER));
        assertEquals(removePeer, applied.rate(id, StoreLimits.Change.REMOVE_PEER));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tikv", "tiflash"})
    @Tag("slow")
    void registrationWritesGrowLinearly(String engine) {
        LongStream.rangeClosed(1, 100).forEach(id -> put(id, engine));
        long few = cluster.writtenBytes;
        LongStream.rangeClosed(101, 1_000).forEach(id -> put(id, engine));

        long many = cluster.writtenBytes;
        assertTrue(many < 12 * few, few + " bytes for 100 stores, " + many + " for 1,000");
    }

    @Test
    void removalWritesDoNotGrowWithTheNumberOfOfflineStores() {
        LongStream.rangeClosed(1, 203).forEach(id -> put(id, "tikv"));
        cluster.writtenBytes = 0;
        LongStream.rangeClosed(1, 20).forEach(this::remove);
        long few = cluster.writtenBytes;
        LongStream.rangeClosed(21, 200).forEach(this::remove);

        long many = cluster.writtenBytes;
        assertTrue(many < 12 * few, few + " bytes for 20 stores, " + many + " for 200");
    }

    @Test
    void aNewDefaultAppliesOnlyToStoresThatJoinLater() {
        put(1, "tikv");
        put(2, "tiflash");
        config.merge("schedule", Map.of("default-store-limit", Map.of("add-peer", 40L))).join();
        put(3, "tikv");

        assertLimit(1, 15, 15);
        assertLimit(2, 30, 30);
        assertLimit(3, 40, 15);

        changes.setAllLimits(new StoreChanges.NewLimit(50.0, null)).join();

        assertLimit(1, 50, 15);
        assertLimit(2, 50, 30);
        assertEquals(
                Map.of(2L, new StoreLimit(50, 30)),
                ConfigDocument.of(cluster.records()).get(ScheduleRows.STORE_LIMIT));
    }

    @Test
    void anOfflineStoreRemovesPeersWithoutLimitUntilItIsUpAgain() {
        LongStream.rangeClosed(1, 5).forEach(id -> put(id, "tikv"));
        remove(1);
        remove(2);
        assertLimit(1, 15, StoreLimitConfig.UNLIMITED);
        changes.setLimit(2, new StoreChanges.NewLimit(null, 15.0)).join();
        assertLimit(2, 15, 15);

        changes.cancelRemoval(1).join();

        assertLimit(1, 15, 15);
    }

    @Test
    void aStoreKeepsItsLimitWhenItsEngineLabelChanges() {
        put(1, "tikv");
        put(1, "tiflash");

        assertLimit(1, 15, 15);
    }

    @Test
    void redundantEntriesOfAnEarlierReleaseAreDroppedByTheFirstRemoval() {
        cluster.with(
                KeyPath.CONFIG,
                Bytes.utf8(
                        """
                        {"schedule":{"store-limit":{"1":{"add-peer":15,"remove-peer":15},
                        "2":{"add-peer":15,"remove-peer":15},"3":{"add-peer":7,"remove-peer":8}}}}
                        """));
        LongStream.rangeClosed(1, 4).forEach(id -> put(id, "tikv"));

        remove(1);

        assertLimit(2, 15, 15);
        assertLimit(3, 7, 8);
        assertEquals(
                Map.of(3L, new StoreLimit(7, 8)),
                ConfigDocument.of(cluster.records()).get(ScheduleRows.STORE_LIMIT));
    }
}
