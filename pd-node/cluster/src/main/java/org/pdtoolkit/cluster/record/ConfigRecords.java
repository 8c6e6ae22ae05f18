package org.pdtoolkit.cluster.record;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.wire.JsonTree;

/** Applies the stored settings, and the limits of single stores, to scheduling. */
public final class ConfigRecords implements RecordReader {
    @Override
    public List<String> paths() {
        return List.of(Records.CONFIG);
    }

    /** The values were validated when they were set; invalid ones that were stored before stay. */
    @Override
    public void validate(String path, Bytes value) {
        if (path.equals(Records.CONFIG) && !(JsonTree.parse(value) instanceof Map<?, ?>)) {
            throw new IllegalArgumentException("the settings must be a JSON object");
        }
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        Cluster cluster = into.cluster();
        ConfigDocument config = ConfigDocument.of(records);
        cluster.settings(config.settings());
        StoreLimitConfig limits = new StoreLimitConfig(config);
        cluster.stores().all().forEach(store -> limits.apply(store.info(), cluster.limits()));
        if (records.under("rules/").isEmpty()) {
            // Until a rule is stored, the default rule follows the replication settings.
            RuleSet standard = RuleSet.standard(cluster.settings());
            if (!List.copyOf(standard.all()).equals(List.copyOf(cluster.rules().all()))) {
                cluster.rules(standard);
            }
        }
        String problems = String.join("; ", config.problems());
        if (config.replicationInDoubt()) {
            cluster.failures().blockingRecord(Records.CONFIG, problems);
        } else if (!problems.isEmpty()) {
            cluster.failures().invalidRecord(Records.CONFIG, problems);
        }
    }
}
