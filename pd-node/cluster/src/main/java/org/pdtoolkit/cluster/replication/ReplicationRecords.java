package org.pdtoolkit.cluster.replication;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.replication.SiteReplication;
import org.pdtoolkit.schedule.store.Store;

/** Loads the stored replication status, and detects a switch to dr-auto-sync replication. */
public final class ReplicationRecords implements RecordReader {
    private Runnable onSwitch = () -> {};

    /**
     * The {@link Scheduling} instance passed to the last {@link #read}. A newly elected PD leader
     * passes a new instance; its initial load must not be mistaken for a switch of the replication
     * mode.
     */
    private Scheduling seen;

    private boolean drAutoSync;

    /**
     * Sets the callback for a switch to dr-auto-sync replication. Call before the cluster starts.
     *
     * @param action the callback, which runs on the "regions" thread
     */
    void onSwitch(Runnable action) {
        onSwitch = action;
    }

    @Override
    public List<String> paths() {
        return List.of(KeyPath.CONFIG, KeyPath.DR_STATE);
    }

    @Override
    public void validate(String path, Bytes value) {
        if (path.equals(KeyPath.DR_STATE)) {
            DrRecord.decode(value);
        }
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        Bytes status = records.get(KeyPath.DR_STATE);
        if (status != null) {
            into.cluster().failures().parse(KeyPath.DR_STATE, () -> DrRecord.decode(status));
        }
        boolean before = drAutoSync;
        ReplicationSettings settings = ReplicationSettings.of(records);
        drAutoSync = settings.drAutoSync();
        // The next check of the state fills in which stores have acknowledged it.
        Set<Long> unaware =
                into.cluster().stores().all().stream().map(Store::id).collect(Collectors.toSet());
        into.cluster()
                .replication(
                        new SiteReplication(
                                drAutoSync,
                                settings.places(),
                                DrRecord.of(records).orElse(SiteReplication.NO_STATUS),
                                unaware));
        if (drAutoSync && !before && seen == into) {
            onSwitch.run();
        }
        seen = into;
    }
}
