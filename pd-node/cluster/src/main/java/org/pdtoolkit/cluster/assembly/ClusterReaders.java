package org.pdtoolkit.cluster.assembly;

import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.pdtoolkit.cluster.keyspace.KeyspaceRecords;
import org.pdtoolkit.cluster.operator.SchedulerRecords;
import org.pdtoolkit.cluster.record.ClusterMetaRecords;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.region.RegionRecords;
import org.pdtoolkit.cluster.replication.ReplicationRecords;
import org.pdtoolkit.cluster.rule.AffinityRecords;
import org.pdtoolkit.cluster.rule.LabelRecords;
import org.pdtoolkit.cluster.rule.RuleRecords;
import org.pdtoolkit.cluster.settings.TemporarySettings;
import org.pdtoolkit.cluster.store.MaintenanceRecords;
import org.pdtoolkit.cluster.store.RecoveredRecords;
import org.pdtoolkit.cluster.store.StoreConfigRecords;
import org.pdtoolkit.cluster.store.StoreRecords;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.cluster.RecordReaders;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.PeerIds;

/**
 * The readers of all persisted cluster metadata. Register a new {@link RecordReader} here.
 *
 * <p>Some readers have state, so each cluster needs its own instance.
 */
public final class ClusterReaders {
    private final TemporarySettings temporary;
    private final ReplicationRecords replication = new ReplicationRecords();
    private final List<RecordReader> all;

    /** Creates the readers. {@code wallMillis} supplies the Unix time. */
    public ClusterReaders(LongSupplier wallMillis) {
        temporary = new TemporarySettings(wallMillis);
        all =
                List.of(
                        new ClusterMetaRecords(),
                        new ConfigRecords(),
                        new StoreConfigRecords(),
                        temporary,
                        new StoreRecords(wallMillis),
                        new MaintenanceRecords(),
                        new RecoveredRecords(),
                        new RegionRecords(),
                        new RuleRecords(),
                        new LabelRecords(wallMillis),
                        new AffinityRecords(),
                        new SchedulerRecords(),
                        new KeyspaceRecords(wallMillis),
                        replication);
    }

    /**
     * Loads records into a new scheduling state, as a new PD leader does. The state is not
     * connected to the running cluster and cannot allocate peer ids.
     *
     * @param paths the kinds of records to load, as in {@link RecordReader#paths}; a reader runs
     *     only if all its paths are listed
     */
    public static Scheduling load(Records records, Set<String> paths, LongSupplier wallMillis) {
        List<RecordReader> readers =
                new ClusterReaders(wallMillis)
                        .all().stream().filter(one -> paths.containsAll(one.paths())).toList();
        Scheduling state = new Scheduling(new Cluster(() -> PeerIds.NONE, new SplittableRandom(0)));
        new RecordReaders(readers, state).apply(records.paths(), records);
        return state;
    }

    /**
     * Returns the readers in load order. Placement rules and label rules depend on the settings, so
     * they come after them.
     */
    public List<RecordReader> all() {
        return all;
    }

    /** Returns the reader of the settings that have a TTL. */
    public TemporarySettings temporarySettings() {
        return temporary;
    }

    ReplicationRecords replication() {
        return replication;
    }
}
