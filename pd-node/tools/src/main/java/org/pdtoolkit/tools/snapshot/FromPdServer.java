package org.pdtoolkit.tools.snapshot;

import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.settings.TemporarySettings;
import org.pdtoolkit.kv.Alarm;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.machine.StoredMeta;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.units.PdRelease;

/**
 * Translates pd-server's records for pd-node.
 *
 * <p>The other records need no translation. pd-server stores every setting, so no default of
 * pd-node applies; pd-node reads its form of the balance-range jobs; and the first Raft leader
 * replaces the old leader key without waiting for its lease.
 *
 * @param newIds the id of each member in the new cluster, by its old id
 */
record FromPdServer(Map<Long, Long> newIds, Consumer<String> warnings)
        implements TranslatingSink.Translation {
    @Override
    public void apply(PdRecords records, StoredMeta meta) {
        for (Alarm alarm : meta.alarms()) {
            warnings.accept(
                    "the snapshot has a "
                            + alarm.type()
                            + " alarm, which blocks writes: clear it with 'etcdctl alarm disarm'"
                            + " once the cluster runs");
        }
        KeyPath keys = records.keys().orElse(null);
        if (keys == null) {
            return;
        }
        translateTemporarySettings(records, keys, meta.leases());
        movePriorities(records, keys);
        new MaintenanceTaskRecords(records, keys).fromPdServer();
        ConfigDocument stored = ConfigDocument.of(records.value(keys.of(KeyPath.CONFIG)));
        stored.problems().forEach(warnings);
        ConfigDocument config = new ReleaseScheduling(records, keys).fromRelease(stored);
        // Writing a damaged record again would hide the damage from the leader.
        if (!stored.replicationInDoubt() && !config.encode().equals(stored.encode())) {
            records.put(keys.of(KeyPath.CONFIG), config.encode(), 0);
        }
        recordRelease(records, keys);
    }

    /** Records the version of the member that started last. Removed members leave theirs behind. */
    private static void recordRelease(PdRecords records, KeyPath keys) {
        records.under(keys.members()).stream()
                .filter(record -> KeyPath.isBinaryVersion(record.key()))
                .max(Comparator.comparingLong(KeyValue::modRevision))
                .flatMap(record -> PdRelease.parse(record.value().toUtf8()))
                .filter(PdRelease::isSupported)
                .ifPresent(release ->
                        records.put(
                                keys.of(KeyPath.MOVED_FROM), Bytes.utf8(release.toString()), 0));
    }

    /** A snapshot has no remaining TTLs, so each setting gets its full TTL, as in pd-server. */
    private static void translateTemporarySettings(
            PdRecords records, KeyPath keys, Map<Long, Long> leases) {
        Map<String, TemporarySettings.Entry> entries = new TreeMap<>();
        for (KeyValue setting : records.under(KeyPath.PD_SERVER_CONFIG_TTL)) {
            Long ttl = leases.get(setting.lease());
            if (ttl != null) {
                entries.put(
                        setting.key().toUtf8().substring(KeyPath.PD_SERVER_CONFIG_TTL.size()),
                        new TemporarySettings.Entry(
                                setting.value().toUtf8(),
                                records.snapshotMillis(keys) + TimeUnit.SECONDS.toMillis(ttl)));
                records.delete(setting.key());
            }
        }
        if (!entries.isEmpty()) {
            records.put(keys.of(KeyPath.CONFIG_TTL), TemporarySettings.encode(entries), 0);
        }
    }

    private void movePriorities(PdRecords records, KeyPath keys) {
        // Delete first: a new id can be the old id of another member.
        newIds.keySet().forEach(old -> records.delete(keys.leaderPriority(old)));
        newIds.forEach((old, id) -> {
            Bytes priority = records.value(keys.leaderPriority(old));
            if (priority != null) {
                records.put(keys.leaderPriority(id), priority, 0);
            }
        });
    }
}
