package org.pdtoolkit.tools.snapshot;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.gc.GcHold;
import org.pdtoolkit.cluster.gc.GcScope;
import org.pdtoolkit.cluster.gc.ReleaseGcRecords;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.LenientJson;
import org.pdtoolkit.cluster.record.StoreLimitConfig;
import org.pdtoolkit.cluster.settings.ConfigView;
import org.pdtoolkit.cluster.settings.TemporarySettings;
import org.pdtoolkit.cluster.store.MaintenanceRecords;
import org.pdtoolkit.cluster.store.StoreRecords;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.machine.KvLimits;
import org.pdtoolkit.kv.machine.StoredMeta;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.OfflineException;
import org.pdtoolkit.units.PdRelease;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.keyspacepb.KeyspaceState;

/**
 * Translates pd-node's records for pd-server, and deletes those that only pd-node uses.
 *
 * @param target the version of pd-server, if the user has named one
 */
record ToPdServer(Optional<PdRelease> target, Consumer<String> warnings)
        implements TranslatingSink.Translation {
    /** The sections that pd-server loads from the stored configuration. */
    private static final List<String> SECTIONS =
            List.of(
                    "schedule",
                    "replication",
                    "pd-server",
                    "replication-mode",
                    "keyspace",
                    "micro-service");

    @Override
    public void apply(PdRecords records, StoredMeta meta) {
        KeyPath keys = records.keys().orElse(null);
        if (keys == null) {
            return;
        }
        if (records.get(keys.journalCommit()) != null) {
            throw new OfflineException(
                    ExitCode.FAILED,
                    "the snapshot was saved in the middle of a large change of rules, which"
                            + " pd-server cannot finish; nothing was written. Save the snapshot"
                            + " again once pd-node has a leader");
        }
        dropRecovery(records, keys);
        if (meta.auth().enabled()) {
            warnings.accept(
                    "authentication is enabled, and pd-server cannot log in to its etcd: run"
                            + " 'etcdctl auth disable' and save the snapshot again");
        }
        PdRelease release = target.orElseGet(() -> likelyRelease(records, keys));
        unwrapRangeJobs(records, keys);
        expandSettings(records, keys, release);
        translateGc(records, keys, release);
        translateTemporarySettings(records, keys, meta.leases());
        endLocalTso(records, keys);
        dropStoreMaintenance(records, keys);
        dropDataKeys(records, keys);
        new MaintenanceTaskRecords(records, keys).toPdServer(warnings);
        if (records.under(keys.members()).stream()
                .anyMatch(record -> KeyPath.isLeaderPriority(record.key()))) {
            warnings.accept(
                    "leader priorities are stored by member id, and etcdutl may assign new ids:"
                            + " check the priorities once pd-server runs");
        }
        // pd-server would wait until the lease of the old leader key expires.
        records.delete(keys.leader());
        records.delete(keys.of(KeyPath.CONFIG_SEEDED));
        records.delete(keys.of(KeyPath.MOVED_FROM));
        records.delete(keys.of(KeyPath.AUDIT_HEAD));
        records.deleteUnder(keys.of(KeyPath.AUDIT_LOG));
        records.deleteUnder(keys.of(KeyPath.DOWN_STORES));
        records.deleteUnder(keys.of(KeyPath.LIMITS_BEFORE_REMOVAL));
        records.deleteUnder(keys.elections());
        records.deleteUnder(keys.of(KeyPath.EVENTS));
        records.deleteUnder(keys.of(KeyPath.NAMED_PRIORITIES));
        records.delete(keys.recordFence());
        records.deleteUnder(keys.journal());
    }

    /**
     * pd-server could not start without the master key that once wrapped its data keys, which may
     * have been replaced since. It creates new ones, unless it keeps its regions in the snapshot.
     */
    private static void dropDataKeys(PdRecords records, KeyPath keys) {
        ConfigDocument config = ConfigDocument.of(records.value(keys.of(KeyPath.CONFIG)));
        if (!(config.section("pd-server") instanceof Map<?, ?> server
                && String.valueOf(server.get("use-region-storage")).equals("false"))) {
            records.delete(KeyPath.PD_SERVER_DATA_KEYS);
        }
    }

    /** Returns the release from which the cluster has moved, or else that of its stores. */
    private static PdRelease likelyRelease(PdRecords records, KeyPath keys) {
        String stores =
                ConfigDocument.of(records.value(keys.of(KeyPath.CONFIG)))
                        .clusterVersion()
                        .toString();
        return Optional.ofNullable(records.value(keys.of(KeyPath.MOVED_FROM)))
                .flatMap(version -> PdRelease.parse(version.toUtf8()))
                .or(() -> PdRelease.parse(stores).flatMap(PdRelease::newestPatch))
                .orElse(PdRelease.MASTER);
    }

    private void translateGc(PdRecords records, KeyPath keys, PdRelease release) {
        List<KeyspaceMeta> keyspaces =
                records.under(keys.of(KeyPath.KEYSPACE_METAS)).stream()
                        .flatMap(record ->
                                KeyspaceDirectory.readable(keys.path(record.key()), record.value())
                                        .stream())
                        .toList();
        boolean keepGlobal = release.has(PdRelease.Trait.GC_STATES);
        if (!keepGlobal && !records.under(keys.of(KeyPath.GLOBAL_GC_BARRIERS)).isEmpty()) {
            warnings.accept(
                    "pd-server "
                            + release
                            + " has no global GC barriers, so they become service safe points,"
                            + " also in each keyspace with its own GC: delete those that"
                            + " do not expire when their owners have finished");
        }
        try {
            for (Op write :
                    ReleaseGcRecords.writes(records.asStore(), keys, keyspaces, keepGlobal)) {
                if (write instanceof Op.Put put) {
                    records.put(put.key(), put.value(), 0);
                } else {
                    records.delete(((Op.Delete) write).range().key());
                }
            }
        } catch (ApiException unreadable) {
            throw new OfflineException(
                    ExitCode.DAMAGED, "nothing was written: " + unreadable.getMessage());
        }
    }

    /** pd-server neither raises the limits after a recovery nor withholds the GC safe point. */
    private static void dropRecovery(PdRecords records, KeyPath keys) {
        if (records.get(keys.of(KeyPath.RECOVERY_PENDING)) != null) {
            throw new OfflineException(
                    ExitCode.FAILED,
                    "the snapshot was saved after a restore, before a leader had raised the id and"
                            + " timestamp limits; nothing was written. Save the snapshot again"
                            + " once pd-node has a leader");
        }
        if (records.get(keys.of(KeyPath.RECOVERED)) != null) {
            requireNoHold(records, keys, GcScope.SHARED);
            for (KeyValue record : records.under(keys.of(KeyPath.KEYSPACE_METAS))) {
                KeyspaceDirectory.readable(keys.path(record.key()), record.value())
                        .filter(keyspace -> keyspace.getState() == KeyspaceState.ENABLED)
                        .filter(KeyspaceDirectory::managesOwnGc)
                        .map(keyspace -> new GcScope(keyspace.getId(), keyspace.getName()))
                        .ifPresent(scope -> requireNoHold(records, keys, scope));
            }
        }
        records.deleteUnder(keys.of(KeyPath.RECOVERY));
    }

    private static void requireNoHold(PdRecords records, KeyPath keys, GcScope scope) {
        try {
            if (GcHold.inForce(scope, path -> records.get(keys.of(path))).isEmpty()) {
                return;
            }
        } catch (ApiException unreadable) {
            throw new OfflineException(
                    ExitCode.DAMAGED, "nothing was written: " + unreadable.getMessage());
        }
        throw new OfflineException(
                ExitCode.FAILED,
                "the GC safe point"
                        + (scope.shared() ? "" : " of keyspace " + scope.keyspaceId())
                        + " is withheld after a restore or force-new-cluster. pd-server would serve"
                        + " it, and TiKV panics on a lower value than it has seen; nothing was"
                        + " written. Save the snapshot again once the hold has ended; 'pdctl"
                        + " gc-state hold' shows how to end it");
    }

    /** Stores every effective setting and store limit, so that no default of pd-server applies. */
    private void expandSettings(PdRecords records, KeyPath keys, PdRelease release) {
        Bytes stored = records.value(keys.of(KeyPath.CONFIG));
        if (stored == null && records.get(keys.cluster()) == null) {
            return;
        }
        ConfigDocument config = ConfigDocument.of(stored);
        if (config.replicationInDoubt()) {
            throw new OfflineException(
                    ExitCode.DAMAGED,
                    "the replication settings in the snapshot are invalid; nothing was written: "
                            + String.join("; ", config.problems()));
        }
        config.problems().forEach(warnings);
        Map<String, Bytes> stores = new HashMap<>();
        for (KeyValue store : records.under(keys.of(KeyPath.STORES))) {
            stores.put(keys.path(store.key()), store.value());
        }
        config = new StoreLimitConfig(config).expanded(StoreRecords.infos(stores));
        for (String section : SECTIONS) {
            config = config.withSection(section, ConfigView.section(config, section));
        }
        config = config.withClusterVersion(config.clusterVersion());
        config = new ReleaseScheduling(records, keys).toRelease(config, release, warnings);
        if (release.resetsFlowRounding()) {
            Map<Object, Object> server =
                    new LinkedHashMap<>((Map<?, ?>) config.section("pd-server"));
            server.put("trace-region-flow", "true");
            config = config.withSection("pd-server", server);
        }
        records.put(keys.of(KeyPath.CONFIG), config.encode(), 0);
    }

    /** Gives each unexpired setting a key with a new lease for its remaining time. */
    private static void translateTemporarySettings(
            PdRecords records, KeyPath keys, Map<Long, Long> leases) {
        Bytes key = keys.of(KeyPath.CONFIG_TTL);
        long lease = 1;
        for (Map.Entry<String, TemporarySettings.Entry> setting :
                TemporarySettings.decode(records.value(key)).entrySet()) {
            long millis = setting.getValue().until() - records.snapshotMillis(keys);
            long ttl = TimeUnit.MILLISECONDS.toSeconds(millis);
            if (ttl > 0) {
                while (leases.containsKey(lease)) {
                    lease++;
                }
                leases.put(lease, Math.min(ttl, KvLimits.LEASE_TTL_SECONDS_MAX));
                records.put(
                        KeyPath.PD_SERVER_CONFIG_TTL.concat(Bytes.utf8(setting.getKey())),
                        Bytes.utf8(String.valueOf(setting.getValue().value())),
                        lease);
            }
        }
        records.delete(key);
    }

    /** pd-server has no store maintenance, and a leader eviction in its place would not expire. */
    private void dropStoreMaintenance(PdRecords records, KeyPath keys) {
        Map<String, Bytes> stored = new TreeMap<>();
        for (KeyValue record : records.under(keys.of(KeyPath.STORE_MAINTENANCE))) {
            stored.put(keys.path(record.key()), record.value());
        }
        for (long id : MaintenanceRecords.decodeAll(stored).keySet()) {
            warnings.accept(
                    "the maintenance of store "
                            + Long.toUnsignedString(id)
                            + " is dropped: pd-server will give the store leaders, and replace its"
                            + " peers if it stays down. Begin it again once pd-server runs");
        }
        records.deleteUnder(keys.of(KeyPath.STORE_MAINTENANCE));
    }

    /** pd-server stores the jobs as a bare array. */
    private static void unwrapRangeJobs(PdRecords records, KeyPath keys) {
        Bytes key = keys.of(KeyPath.SCHEDULER_CONFIGS + SchedulerType.BALANCE_RANGE.text());
        Bytes stored = records.value(key);
        if (stored != null
                && LenientJson.parse(stored).value() instanceof Map<?, ?> config
                && config.get("jobs") instanceof List<?> jobs) {
            records.put(key, JsonTree.encode(jobs), 0);
        }
    }

    /**
     * Raises the global timestamp limit to every local one, because a pd-server without Local TSO
     * reads only the global limit. Deletes the keys that name the old members.
     */
    private static void endLocalTso(PdRecords records, KeyPath keys) {
        long limit = records.limit(keys.timestamp());
        for (KeyValue record : records.under(keys.localTso())) {
            if (KeyPath.isAllocatorTimestamp(record.key()) && records.limit(record.key()) > limit) {
                limit = records.limit(record.key());
                records.put(keys.timestamp(), record.value(), 0);
            } else if (record.lease() != 0) {
                records.delete(record.key());
            }
        }
        records.deleteUnder(keys.dcLocations());
    }
}
