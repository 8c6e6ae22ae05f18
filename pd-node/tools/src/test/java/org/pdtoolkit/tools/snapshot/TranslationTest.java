package org.pdtoolkit.tools.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigTable;
import org.pdtoolkit.cluster.settings.TemporarySettings;
import org.pdtoolkit.cluster.settings.TemporarySettings.Entry;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.placement.Recovery;
import org.pdtoolkit.placement.RecoveryMargins;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.tools.storage.Tool;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;

/** Translates PD's records from pd-node's form to pd-server's and back. */
class TranslationTest {
    private static final KeyPath KEYS = new KeyPath(-7);
    private static final long NOW_MILLIS = 1_700_000_000_000L;
    private static final long NOW_NANOS = NOW_MILLIS * 1_000_000;

    @TempDir Path directory;
    private Snapshots snapshots;
    private final List<Command> commands = new ArrayList<>();

    @BeforeEach
    void bootstrap() {
        snapshots = new Snapshots(directory);
        commands.add(new Command.LeaseGrant(1, 5));
        commands.add(Snapshots.put(KeyPath.CLUSTER_ID, Bytes.ofLong(-7)));
        commands.add(Snapshots.put(KEYS.timestamp(), Bytes.ofLong(NOW_NANOS)));
        put(KEYS.cluster(), "");
    }

    private void put(Bytes key, String value) {
        commands.add(Snapshots.put(key, Bytes.utf8(value)));
    }

    private Path convert() throws IOException {
        return snapshots.convert(snapshots.save(commands));
    }

    private Tool.Result tryConvert(Path output) throws IOException {
        return Tool.snapshot("convert", snapshots.save(commands), "--to=etcd", "--output", output);
    }

    @Test
    void pdServerGetsNoSafePointThatIsWithheld() throws IOException {
        KeyspaceMeta tenant =
                KeyspaceMeta.newBuilder()
                        .setId(4)
                        .setName("tenant")
                        .putConfig("gc_management_type", "keyspace_level")
                        .build();
        commands.add(
                Snapshots.put(
                        KEYS.of(KeyPath.keyspaceMetaPath(4)), Bytes.wrap(tenant.toByteArray())));
        Recovery first = new Recovery(Recovery.Cause.RESTORE, 1, NOW_MILLIS, 0, 0, 0, 100);
        put(KEYS.of(KeyPath.RECOVERED), first.encode().toUtf8());
        long end = NOW_MILLIS << 18;
        put(KEYS.of(KeyPath.GC_SAFE_POINT), Long.toHexString(end - 1));
        assertRefused("the GC safe point is withheld");
        put(KEYS.of(KeyPath.GC_SAFE_POINT), Long.toHexString(end));
        assertRefused("of keyspace 4 is withheld");
        put(KEYS.of(KeyPath.gcSafePointPath(4)), "{\"safe_point\":" + end + "}");
        assertEquals(0, tryConvert(directory.resolve("advanced")).code());

        Recovery second = new Recovery(Recovery.Cause.FORCED, 2, NOW_MILLIS + 1, 0, 0, 0, 200);
        put(KEYS.of(KeyPath.RECOVERED), second.encode().toUtf8());
        put(KEYS.of(KeyPath.GC_HOLD_RELEASED), first.encode().toUtf8());
        assertRefused("the GC safe point is withheld");
        put(KEYS.of(KeyPath.GC_HOLD_RELEASED), second.encode().toUtf8());
        assertNull(latest(convert()).apply(KEYS.of(KeyPath.RECOVERED)));
    }

    @Test
    void pdServerGetsNoLimitsThatAreStillToBeRaised() throws IOException {
        put(KEYS.of(KeyPath.RECOVERY_PENDING), RecoveryMargins.DEFAULT.encode().toUtf8());
        assertRefused("before a leader had raised");
    }

    private static Function<Bytes, KeyValue> latest(Path file) throws IOException {
        return Snapshots.latest(Snapshots.decode(file));
    }

    private Path restore(Path file) throws IOException {
        return snapshots.saveDirectory(snapshots.restore(file));
    }

    @Test
    void everyEffectiveSettingAndStoreLimitIsStored() throws IOException {
        String stored = "{\"schedule\":{\"leader-schedule-limit\":9},\"label-property\":{}}";
        put(KEYS.of(KeyPath.CONFIG), stored);
        Store tiflash =
                Store.newBuilder()
                        .setId(4)
                        .addLabels(StoreLabel.newBuilder().setKey("engine").setValue("tiflash"))
                        .build();
        commands.add(Snapshots.put(KEYS.store(4), Bytes.wrap(tiflash.toByteArray())));

        ConfigDocument before = ConfigDocument.of(Bytes.utf8(stored));
        ConfigDocument after =
                ConfigDocument.of(latest(convert()).apply(KEYS.of(KeyPath.CONFIG)).value());
        assertEquals(new ConfigDocument.StoreLimit(30, 30), after.storeLimit(4));
        assertEquals(List.of(), after.problems());
        for (ConfigTable.Row<?> row : ConfigTable.rows()) {
            if (!row.path().equals("schedule.store-limit")) {
                assertEquals(before.get(row), after.get(row), row.path());
            }
            boolean elsewhere = row.path().matches("(controller|label-property)[.].*");
            boolean omitted = row.shownIfSet() || row.defaultJson() == null;
            assertTrue(after.isSet(row) || omitted || elsewhere, row.path());
        }
    }

    @Test
    void temporarySettingsKeepTheirRemainingTime() throws IOException {
        Entry limit = new Entry("0", NOW_MILLIS + 90_000);
        Entry flag = new Entry("false", NOW_MILLIS + 30_000);
        Map<String, Entry> unexpired =
                Map.of("schedule.merge-schedule-limit", limit, "schedule.enable-x", flag);
        Map<String, Entry> all = new HashMap<>(unexpired);
        all.put("schedule.expired", new Entry("1", NOW_MILLIS));
        commands.add(Snapshots.put(KEYS.of(KeyPath.CONFIG_TTL), TemporarySettings.encode(all)));

        Path converted = convert();
        Bytes key = Bytes.utf8("/config/ttl/schedule.merge-schedule-limit");
        assertEquals(Bytes.utf8("0"), latest(converted).apply(key).value());
        assertEquals(3, latest(converted).apply(key).lease());
        assertEquals(Map.of(1L, 5L, 2L, 30L, 3L, 90L), Snapshots.decode(converted).meta.leases());
        assertNull(latest(converted).apply(KEYS.of(KeyPath.CONFIG_TTL)));

        Function<Bytes, KeyValue> back = latest(restore(converted));
        assertNull(back.apply(key));
        assertEquals(
                unexpired,
                TemporarySettings.decode(back.apply(KEYS.of(KeyPath.CONFIG_TTL)).value()));
    }

    @Test
    void rangeJobsTakeTheirOtherForm() throws IOException {
        Bytes jobs = KEYS.of("scheduler_config/balance-range-scheduler");
        put(jobs, "{\"jobs\":[{\"job-id\":3}]}");

        Path converted = convert();
        assertEquals("[{\"job-id\":3}]", latest(converted).apply(jobs).value().toUtf8());
        assertEquals(2, latest(converted).apply(jobs).version());
    }

    private static String task(String type) {
        return "{\"type\":\"%s\",\"id\":\"7\",\"start_timestamp\":5,\"description\":\"d\"}"
                .formatted(type);
    }

    /** Returns the live records under maintenance/ that the tests write, by name. */
    private Map<String, String> taskRecords(Path snapshot) throws IOException {
        Function<Bytes, KeyValue> latest = latest(snapshot);
        Map<String, String> found = new HashMap<>();
        for (String name : List.of("maintenance_lock", "task", "tikv", "stale")) {
            KeyValue record = latest.apply(KEYS.of("maintenance/" + name));
            if (record != null) {
                found.put(name, record.value().toUtf8());
            }
        }
        return found;
    }

    /** A move by 0.9.0 has left pd-server's lock in pd-node's record. */
    @ParameterizedTest
    @CsvSource({"tikv, false", "task, false", "tikv, true"})
    void aMaintenanceTaskTakesEachProgramsForm(String type, boolean moved) throws IOException {
        put(KEYS.of("maintenance/stale"), task("stale"));
        put(KEYS.of("maintenance/task"), moved ? type + "/7" : task(type));
        if (moved) {
            put(KEYS.of("maintenance/" + type), task(type));
        }

        Path converted = convert();
        assertEquals(
                Map.of("maintenance_lock", type + "/7", type, task(type)), taskRecords(converted));
        assertEquals(Map.of("task", task(type)), taskRecords(restore(converted)));
    }

    /** The way back of 0.9.0 has left the JSON in pd-server's lock. */
    @Test
    void aLockThatHoldsTheJsonIsRead() {
        PdRecords records = new PdRecords();
        Bytes lock = KEYS.of("maintenance/maintenance_lock");
        records.observe(new KeyValue(lock, Bytes.utf8(task("tikv")), 1, 1, 1, 0));

        new MaintenanceTaskRecords(records, KEYS).fromPdServer();
        assertEquals(
                List.of(
                        EtcdHistoryDecoder.deletion(lock, 2),
                        new KeyValue(
                                KEYS.of("maintenance/task"), Bytes.utf8(task("tikv")), 2, 2, 1, 0)),
                records.changes(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"maintenance_lock", "a/b", ".."})
    void aTaskThatPdServerCouldNotEndIsDropped(String type) throws IOException {
        put(KEYS.of("maintenance/task"), task(type));
        Path output = directory.resolve("task.db");

        String warnings = tryConvert(output).err();
        assertTrue(warnings.contains("task " + type + "/7 is dropped"), warnings);
        assertEquals(Map.of(), taskRecords(output));
    }

    @Test
    void storeMaintenanceIsDroppedWithAWarning() throws IOException {
        Bytes key = KEYS.of(KeyPath.storeMaintenancePath(4));
        put(key, "{\"since_ms\":1,\"expires_ms\":2,\"who\":\"a\",\"start_timestamp\":0}");
        Path output = directory.resolve("maintenance.db");

        String warnings = tryConvert(output).err();
        assertTrue(warnings.contains("the maintenance of store 4 is dropped"), warnings);
        assertNull(latest(output).apply(key));
    }

    @Test
    void recordsThatOnlyPdNodeUsesAreDeletedInOneRevision() throws IOException {
        List<Bytes> ours =
                List.of(
                        KEYS.leader(),
                        KEYS.of(KeyPath.CONFIG_SEEDED),
                        KEYS.of(KeyPath.AUDIT_HEAD),
                        KEYS.of(KeyPath.auditEntryPath(1)),
                        KEYS.election(5),
                        KEYS.leaderTransfer(),
                        KEYS.recordFence(),
                        KEYS.journalBatch(0),
                        KEYS.dcLocation(1));
        ours.forEach(key -> put(key, "x"));
        put(new KeyPath(8).leader(), "of another cluster");
        List<KeyValue> before = Snapshots.decode(snapshots.save(commands)).changes;
        long revision = before.getLast().modRevision();

        Snapshots.Data after = Snapshots.decode(convert());
        ours.forEach(key -> assertNull(Snapshots.latest(after).apply(key), key.toString()));
        assertNotNull(Snapshots.latest(after).apply(new KeyPath(8).leader()));
        assertEquals(before, after.changes.subList(0, before.size()));
        assertEquals(revision + 1, after.changes.getLast().modRevision());
    }

    @Test
    void restoreAddsNoRevisionIfNothingDiffers() throws IOException {
        Path converted = convert();
        assertEquals(
                Snapshots.decode(converted).changes, Snapshots.decode(restore(converted)).changes);
    }

    @Test
    void theGlobalTimestampLimitCoversEveryLocalOne() throws IOException {
        commands.add(Snapshots.put(KEYS.allocatorTimestamp("a"), Bytes.ofLong(NOW_NANOS + 9)));
        commands.add(Snapshots.put(KEYS.allocatorTimestamp("b"), Bytes.ofLong(NOW_NANOS + 5)));
        commands.add(new Command.Write(Op.Put.of(KEYS.allocator("a"), Bytes.EMPTY, 1)));
        put(KEYS.suffix("a"), "1");

        Function<Bytes, KeyValue> after = latest(convert());
        assertEquals(NOW_NANOS + 9, after.apply(KEYS.timestamp()).value().toLong());
        assertNull(after.apply(KEYS.allocator("a")));
        assertNotNull(after.apply(KEYS.suffix("a")));
    }

    @Test
    void anUnfinishedChangeOrDamagedReplicationSettingsAreRefused() throws IOException {
        put(KEYS.of(KeyPath.CONFIG), "{\"replication\":{\"max-repl");
        assertRefused("replication settings");
        put(KEYS.journalCommit(), "");
        assertRefused("middle of a large change");
    }

    private void assertRefused(String cause) throws IOException {
        Path out = directory.resolve("out.db");
        Tool.Result result =
                Tool.snapshot("convert", snapshots.save(commands), "--to=etcd", "--output", out);
        assertTrue(result.code() != 0 && result.err().contains(cause), result.err());
        assertFalse(Files.exists(out));
    }

    @Test
    void aReleaseGetsTxnSafePointsAndGlobalBarriersAsServices() throws IOException {
        put(KEYS.of(KeyPath.MOVED_FROM), "v7.5.6");
        Bytes tenant =
                Bytes.wrap(KeyspaceMeta.newBuilder().setId(4).setName("t").build().toByteArray());
        commands.add(Snapshots.put(KEYS.of(KeyPath.keyspaceMetaPath(4)), tenant));
        put(KeyPath.TXN_SAFE_POINT, "50");
        put(KeyPath.txnSafePoint(4), "60");
        put(KEYS.of(KeyPath.GLOBAL_GC_BARRIERS + "br"), "{\"barrier_ts\":70}");

        Function<Bytes, KeyValue> after = latest(convert());

        Map.of(
                        KeyPath.GC_BARRIERS + "gc_worker",
                        50,
                        KeyPath.GC_BARRIERS + "br",
                        70,
                        KeyPath.gcBarriersPath(4) + "gc_worker",
                        60,
                        KeyPath.gcBarriersPath(4) + "br",
                        70)
                .forEach((path, ts) ->
                        assertTrue(
                                after.apply(KEYS.of(path))
                                        .value()
                                        .toUtf8()
                                        .contains("\"safe_point\":" + ts),
                                path));
        assertNull(after.apply(KEYS.of(KeyPath.GLOBAL_GC_BARRIERS + "br")));
        assertNull(after.apply(KEYS.of(KeyPath.MOVED_FROM)));
    }

    @Test
    void anUnsupportedReleaseIsRefused() throws IOException {
        Path out = directory.resolve("out.db");
        Tool.Result result =
                Tool.snapshot(
                        "convert",
                        snapshots.save(commands),
                        "--to=etcd",
                        "--pd-version=v6.1.7",
                        "--output",
                        out);
        assertTrue(result.err().contains("one of 6.5, 7.1"), result.err());
        assertFalse(Files.exists(out));
    }
}
