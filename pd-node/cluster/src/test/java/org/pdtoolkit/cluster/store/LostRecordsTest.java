package org.pdtoolkit.cluster.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.Recovery;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.wire.metapb.Store;

/** Tests which stores without a record may still exist, and what they hold back. */
class LostRecordsTest {
    private static final long LOST = 77;
    private static final long FIRST_NEW_ID = 1_000;

    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new ConfigRecords(), new StoreRecords(), new RecoveredRecords());
    private final Cluster state = cluster.scheduling.cluster();
    private final StoreDirectory stores = new StoreDirectory(cluster);
    private final ClusterTimestamps timestamps = new ClusterTimestamps(cluster);

    private void recover() {
        cluster.with(
                KeyPath.RECOVERED,
                new Recovery(Recovery.Cause.RESTORE, 1, 0, 0, 10, FIRST_NEW_ID, 0).encode());
        state.now(state.now() + 21_000);
    }

    private void register(long id) {
        cluster.with(
                KeyPath.storePath(id),
                Bytes.wrap(Store.newBuilder().setId(id).build().toByteArray()));
    }

    private void report(long id, String start, String end, long follower) {
        Peer leader = Peer.voter(10 * id, 1);
        cluster.submitHeartbeat(
                Region.builder(id)
                        .span(new KeySpan(Bytes.utf8(start), Bytes.utf8(end)))
                        .peers(List.of(leader, Peer.voter(10 * id + 1, follower)))
                        .leader(leader)
                        .reported(true)
                        .build());
    }

    private boolean resolvedTsReaches(long timestamp) {
        stores.onUnregisteredHeartbeat(LOST);
        timestamps.resolved(1, timestamp);
        timestamps.resolved(2, timestamp);
        timestamps.save().join();
        return timestamps.minResolved().join() == timestamp;
    }

    @Test
    void onlyAnIdFromBeforeARecoveryMayBeLost() {
        assertFalse(stores.mayExist(LOST));
        recover();
        assertTrue(stores.mayExist(5), "its id was reserved before the backup");
        assertTrue(stores.mayExist(LOST), "a client may ask before the first heartbeat");
        assertFalse(stores.mayExist(FIRST_NEW_ID));
    }

    @Test
    void onlyAStoreWithoutVotersKeepsTheListFromTiflash() {
        register(1);
        recover();
        report(2, "", "", LOST);
        assertEquals(List.of(LOST), cluster.scheduling.recovery().unregistered().ids());
        stores.requireTiflashRegistered().join();

        stores.onUnregisteredHeartbeat(LOST + 1);
        assertTrue(stores.requireTiflashRegistered().isCompletedExceptionally());
    }

    private static boolean listsStores(ScriptedScheduling leader) {
        new SchedulingPersister(leader, new StoreDirectory(leader)).storesHeard().join();
        return !new StoreDirectory(leader).requireTiflashRegistered().isCompletedExceptionally();
    }

    private ScriptedScheduling nextLeader() {
        ScriptedScheduling next = new ScriptedScheduling(new RecoveredRecords());
        cluster.records().under(KeyPath.RECOVERY).forEach(next::with);
        return next;
    }

    @Test
    void onlyALostRecordKeepsTheListFromTiflash() {
        stores.onUnregisteredHeartbeat(LOST);
        assertTrue(listsStores(cluster), "no recovery");

        StoreRecords.delete(
                        new Change.Writes(),
                        cluster.records(),
                        Store.newBuilder().setId(LOST).build())
                .returning(null)
                .writes()
                .forEach((path, value) -> value.ifPresent(mark -> cluster.with(path, mark)));
        recover();
        stores.onUnregisteredHeartbeat(FIRST_NEW_ID);
        assertTrue(listsStores(cluster), "one store was deleted, and the other has a later id");
    }

    @Test
    void theWaitForUnknownStoresEndsUntilTheNextRecovery() {
        recover();
        stores.onUnregisteredHeartbeat(LOST);
        assertFalse(listsStores(cluster));
        assertFalse(listsStores(nextLeader()));

        state.now(state.now() + 31 * 60_000);
        assertTrue(listsStores(cluster), "the store is down, and has no peers");
        stores.onUnregisteredHeartbeat(LOST);
        assertTrue(listsStores(cluster));
        assertTrue(listsStores(nextLeader()));

        cluster.with(
                KeyPath.RECOVERED,
                new Recovery(Recovery.Cause.FORCED, 2, 0, 0, 10, FIRST_NEW_ID, 0).encode());
        assertFalse(listsStores(nextLeader()));
    }

    @Test
    void aLearnerOnALostStoreKeepsTheListUntilTheStoreRegisters() {
        register(1);
        recover();
        assertTrue(listsStores(cluster));

        Peer leader = Peer.voter(20, 1);
        Peer learner = Peer.voter(21, LOST).as(PeerRole.LEARNER);
        cluster.submitHeartbeat(
                Region.builder(2).peers(List.of(leader, learner)).leader(leader).build());
        assertFalse(listsStores(cluster));
        register(LOST);
        assertTrue(listsStores(cluster));
    }

    @Test
    void aStoreWithAnUnreadableRecordMayExist() {
        cluster.with(KeyPath.storePath(3), Bytes.utf8("?"));
        assertNull(stores.get(3));
        assertTrue(stores.mayExist(3));
    }

    @Test
    void aTombstoneThatIsDeletedAfterARecoveryIsGone() {
        register(LOST);
        recover();
        cluster.change(unused ->
                        StoreRecords.delete(
                                        new Change.Writes(), cluster.records(), stores.get(LOST))
                                .returning(null))
                .join();
        stores.onUnregisteredHeartbeat(LOST);
        assertFalse(stores.mayExist(LOST));
        assertEquals(List.of(), cluster.scheduling.recovery().unregistered().ids());
    }

    @Test
    void aLostStoreHoldsTheResolvedTsOnlyWhileItMayHavePeers() {
        register(1);
        register(2);
        report(100, "", "a", 2);
        report(101, "a", "b", 2);
        assertTrue(resolvedTsReaches(10), "no record was lost");
        recover();
        assertFalse(resolvedTsReaches(20), "it may lead the missing region");
        report(102, "b", "", LOST);
        assertFalse(resolvedTsReaches(30), "it has a peer");
        report(102, "b", "", 2);
        assertTrue(resolvedTsReaches(40));
    }
}
