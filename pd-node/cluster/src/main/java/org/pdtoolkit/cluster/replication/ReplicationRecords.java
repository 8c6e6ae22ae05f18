package org.pdtoolkit.cluster.replication;

import java.util.List;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;

/** Notices when a running cluster is told to live in two places from now on. */
public final class ReplicationRecords implements RecordReader {
    private Runnable onSwitch = () -> {};

    /** The term that was looked at last. */
    private Scheduling seen;

    private boolean drAutoSync;

    /**
     * @param action runs on "regions"; set before the cluster runs
     */
    void onSwitch(Runnable action) {
        onSwitch = action;
    }

    @Override
    public List<String> paths() {
        return List.of(Records.CONFIG, DrRecord.PATH);
    }

    @Override
    public void validate(String path, Bytes value) {
        if (path.equals(DrRecord.PATH)) {
            DrRecord.decode(value);
        }
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        Bytes status = records.get(DrRecord.PATH);
        if (status != null) {
            into.cluster().failures().parse(DrRecord.PATH, () -> DrRecord.decode(status));
        }
        boolean before = drAutoSync;
        drAutoSync = ReplicationSettings.of(records).drAutoSync();
        if (drAutoSync && !before && seen == into) {
            onSwitch.run();
        }
        seen = into;
    }
}
