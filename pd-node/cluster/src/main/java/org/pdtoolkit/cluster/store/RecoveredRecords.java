package org.pdtoolkit.cluster.store;

import java.util.List;
import java.util.Set;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;

/** Notifies scheduling that a restore or force-new-cluster may have lost store records. */
public final class RecoveredRecords implements RecordReader {
    @Override
    public List<String> paths() {
        return List.of(KeyPath.RECOVERED);
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        into.recovery().unregistered().mayHaveLostRecords(records.get(KeyPath.RECOVERED) != null);
    }
}
