package org.pdtoolkit.server.pd.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.rule.LabelInput;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.schedule.rule.RuleRefused;
import org.pdtoolkit.server.rest.JsonTree;

/** Lets the labels of key ranges follow the stored ones. */
public final class LabelRecords implements RecordReader {
    /** Prefix of the rules, JSON, by id. */
    public static final String RULES = "region_label/";

    private final LongSupplier wallMillis;

    /**
     * @param wallMillis unix time, by which labels run out
     */
    public LabelRecords(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    @Override
    public List<String> paths() {
        return List.of(RULES);
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        List<String> gone = new ArrayList<>();
        List<LabelRule> set = new ArrayList<>();
        for (String path : changed) {
            Bytes record = records.get(path);
            gone.add(path.substring(RULES.length()));
            if (record != null) {
                try {
                    set.add(input(JsonTree.parse(record)).check(wallMillis.getAsLong()));
                } catch (RuleRefused e) {
                    // It has run out: nothing is left of it.
                    continue;
                }
            }
        }
        into.cluster().labels(into.cluster().labels().with(gone, set));
    }

    /**
     * A rule as clients send it and as it is stored.
     *
     * @throws IllegalArgumentException it is no JSON object
     */
    public static LabelInput input(Object json) {
        if (!(json instanceof Map<?, ?> rule)) {
            throw new IllegalArgumentException("a label rule is a JSON object");
        }
        List<LabelInput.Label> labels = new ArrayList<>();
        for (Map<?, ?> label : objects(rule.get("labels"))) {
            labels.add(
                    new LabelInput.Label(
                            text(label, "key"),
                            text(label, "value"),
                            text(label, "ttl"),
                            text(label, "start_at")));
        }
        List<LabelInput.Span> spans = new ArrayList<>();
        for (Map<?, ?> range : objects(rule.get("data"))) {
            spans.add(new LabelInput.Span(text(range, "start_key"), text(range, "end_key")));
        }
        return new LabelInput(
                text(rule, "id"),
                rule.get("index") instanceof Number index ? index.intValue() : 0,
                labels,
                text(rule, "rule_type"),
                spans,
                "");
    }

    private static List<Map<?, ?>> objects(Object value) {
        List<Map<?, ?>> objects = new ArrayList<>();
        if (value instanceof List<?> items) {
            for (Object item : items) {
                objects.add(item instanceof Map<?, ?> fields ? fields : Map.of());
            }
        }
        return objects;
    }

    private static String text(Map<?, ?> fields, String name) {
        return fields.get(name) instanceof String text ? text : "";
    }
}
