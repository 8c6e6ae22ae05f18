package org.pdtoolkit.cluster.rule;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.StoredJson;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.schedule.rule.RuleRefused;

/**
 * Loads and writes region label rules. A stored rule that cannot be parsed might forbid merges or
 * balancing, so a rule that forbids both takes its place until it is overwritten or deleted. Labels
 * never forbid a repair.
 */
public final class LabelRecords implements RecordReader {

    private static final List<LabelRule.Label> SUBSTITUTE =
            List.of(
                    LabelRule.Label.of("schedule", "deny"),
                    LabelRule.Label.of("merge_option", "deny"),
                    LabelRule.Label.of("invalid_record", "true"));

    private final LongSupplier wallMillis;

    /**
     * @param wallMillis supplies the Unix time in milliseconds, used as the start of a TTL that has
     *     no {@code start_at}
     */
    public LabelRecords(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    @Override
    public List<String> paths() {
        return List.of(KeyPath.REGION_LABELS);
    }

    @Override
    public void validate(String path, Bytes value) {
        rule(path, value);
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        Cluster cluster = into.cluster();
        List<String> gone = new ArrayList<>();
        List<LabelRule> set = new ArrayList<>();
        for (String path : changed) {
            String id = path.substring(KeyPath.REGION_LABELS.length());
            Bytes record = records.get(path);
            if (record == null) {
                gone.add(id);
                continue;
            }
            try {
                set.add(rule(path, record));
            } catch (IllegalArgumentException | RuleRefused e) {
                List<KeySpan> spans =
                        StoredJson.spans(
                                record, json -> StoredJson.objects(StoredJson.list(json, "data")));
                set.add(new LabelRule(id, Long.MAX_VALUE, SUBSTITUTE, spans));
                String scope =
                        spans.contains(KeySpan.ALL) ? "regions" : "regions in its key ranges";
                cluster.failures()
                        .invalidRecord(
                                path,
                                e.getMessage()
                                        + "; "
                                        + scope
                                        + " are repaired, but not balanced or merged");
            }
        }
        cluster.labels(cluster.labels().with(gone, set));
    }

    private LabelRule rule(String path, Bytes record) {
        LabelRule rule =
                LabelRuleJson.parse(StoredJson.object(record)).stored(wallMillis.getAsLong());
        StoredJson.requirePath(path, KeyPath.REGION_LABELS + rule.id());
        return rule;
    }

    /**
     * Adds the writes that delete some label rules and set others. If a rule is listed for both, it
     * is set.
     *
     * @throws RuleRefused if a limit would be exceeded
     */
    public static Change.Writes write(
            Cluster cluster,
            Collection<String> deleted,
            Collection<LabelRule> set,
            Change.Writes writes) {
        cluster.labels().checkLimits(deleted, set);
        for (String id : deleted) {
            if (exists(cluster, id)) {
                writes.delete(KeyPath.REGION_LABELS + id);
            }
        }
        set.forEach(rule -> put(rule, writes));
        return writes;
    }

    /** Returns whether a rule is stored, even if it cannot be read. */
    public static boolean exists(Cluster cluster, String id) {
        return cluster.labels().get(id) != null;
    }

    /** Adds the writes that remove expired labels, and that delete rules left without any label. */
    public static void removeExpired(Cluster cluster, Change.Writes writes) {
        long now = cluster.unixMillis();
        for (LabelRule rule : cluster.labels().expired(now)) {
            rule.at(now)
                    .ifPresentOrElse(
                            left -> put(left, writes),
                            () -> writes.delete(KeyPath.REGION_LABELS + rule.id()));
        }
    }

    private static void put(LabelRule rule, Change.Writes writes) {
        writes.put(
                KeyPath.REGION_LABELS + rule.id(),
                Bytes.utf8(ApiJson.write(RuleApi.RegionLabelRule.of(rule))));
    }
}
