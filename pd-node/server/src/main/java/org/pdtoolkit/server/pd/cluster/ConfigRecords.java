package org.pdtoolkit.server.pd.cluster;

import java.util.List;
import java.util.Set;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;

/** Lets the settings of scheduling, and the limits of single stores, follow the stored ones. */
public final class ConfigRecords implements RecordReader {
    @Override
    public List<String> paths() {
        return List.of(Records.CONFIG);
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        ConfigDocument config = ConfigDocument.of(records);
        into.cluster().settings(config.settings());
        config.applyTo(into.cluster().limits());
    }
}
