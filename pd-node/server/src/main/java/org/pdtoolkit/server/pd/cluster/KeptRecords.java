package org.pdtoolkit.server.pd.cluster;

import java.util.List;
import java.util.Set;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;

/** Records that calls read themselves: they are kept at hand, and nothing is scheduled by them. */
public final class KeptRecords implements RecordReader {
    /** The smallest timestamp that every store has resolved; lower-case hex. */
    static final String MIN_RESOLVED = "raft/min_resolved_ts";

    /** What clients of another cluster may read up to; lower-case hex. */
    static final String EXTERNAL = "raft/external_timestamp";

    @Override
    public List<String> paths() {
        return List.of(Records.CLUSTER, MIN_RESOLVED, EXTERNAL);
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        // see above
    }
}
