package org.pdtoolkit.cluster.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument.StoreLimit;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.wire.metapb.Store;

class StoreRemovalTest {
    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new ConfigRecords(), new StoreRecords());
    private final StoreDirectory stores = new StoreDirectory(cluster);
    private final StoreChanges changes = new StoreChanges(cluster, stores);

    @BeforeEach
    void registerStores() {
        for (long id = 1; id <= 4; id++) {
            Store store =
                    Store.newBuilder()
                            .setId(id)
                            .setAddress("store" + id + ":20160")
                            .setVersion("8.5.0")
                            .build();
            new StoreRegistration(cluster, stores).register(store).join();
        }
    }

    @Test
    void evictLeaderSchedulerOnAllOtherStoresBlocksARemoval() {
        String name = "evict-leader-scheduler";
        Map<String, Object> ranges = Map.of("2", List.of(), "3", List.of(), "4", List.of());
        cluster.scheduling
                .schedulers()
                .applyPersisted(
                        List.of(new Schedulers.Entry("evict-leader", List.of("2"), false)),
                        Map.of(name, Map.of("store-id-ranges", ranges)));
        CompletionException refused =
                assertThrows(CompletionException.class, () -> changes.remove(1, false).join());
        assertTrue(refused.getMessage().contains("no extra up store"), refused.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"slow", "stopping", "trend", "network"})
    void automaticEvictionsOfTheOtherStoresDoNotBlockARemoval(String cause) {

        for (long id = 2; id <= 4; id++) {
            org.pdtoolkit.schedule.store.Store other =
                    cluster.scheduling.cluster().stores().get(id);
            other.evictedAsSlow(cause.equals("slow"));
            other.evictedAsStopping(cause.equals("stopping"));
            other.evictedByTrend(cause.equals("trend"));
            if (cause.equals("network")) {
                other.pauseLeaderIn();
            }
        }
        changes.remove(1, false).join();
        assertFalse(cluster.scheduling.cluster().stores().get(1).up());
    }

    @Test
    void aLaterLeaderThatCancelsARemovalRestoresTheLimit() {
        changes.setLimit(1, new StoreChanges.NewLimit(0.5, 2e7)).join();
        Set<String> paths = Set.copyOf(cluster.records().paths());
        changes.remove(1, false).join();
        changes.remove(1, false).join();

        StoreChanges later = new StoreChanges(cluster, stores);
        later.cancelRemoval(1).join();

        assertEquals(new StoreLimit(0.5, 2e7), later.limits(false).get(1L));
        assertEquals(paths, Set.copyOf(cluster.records().paths()));
    }

    @Test
    void withoutARecordOfTheLimitACancelledRemovalRestoresTheDefault() {
        changes.setLimit(1, new StoreChanges.NewLimit(7.0, 8.0)).join();
        changes.remove(1, false).join();
        cluster.with(KeyPath.limitBeforeRemovalPath(1), Bytes.utf8("junk"));

        changes.cancelRemoval(1).join();

        assertEquals(new StoreLimit(7, 15), changes.limits(false).get(1L));
    }
}
