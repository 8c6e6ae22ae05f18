package org.pdtoolkit.cluster.record;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.wire.JsonTree;

/** Applies the stored settings and the store limits to scheduling. */
public final class ConfigRecords implements RecordReader {
    @Override
    public List<String> paths() {
        return List.of(KeyPath.CONFIG);
    }

    /**
     * Checks only that the stored configuration is a JSON object. Individual settings are validated
     * when they are set, and an invalid stored setting must not block changes to other settings.
     */
    @Override
    public void validate(String path, Bytes value) {
        if (path.equals(KeyPath.CONFIG) && !(JsonTree.parse(value) instanceof Map<?, ?>)) {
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
        if (records.under(KeyPath.RULES).isEmpty()) {
            // While no placement rule is stored, derive the default rule from the replication
            // settings.
            RuleSet standard = RuleSet.defaults(cluster.settings());
            if (!List.copyOf(standard.all()).equals(List.copyOf(cluster.rules().all()))) {
                cluster.rules(standard);
            }
        }
        String problems = String.join("; ", config.problems());
        if (config.replicationInDoubt()) {
            cluster.failures().blockingRecord(KeyPath.CONFIG, problems);
        } else if (!problems.isEmpty()) {
            cluster.failures().invalidRecord(KeyPath.CONFIG, problems);
        }
    }
}
