package org.pdtoolkit.cluster.events;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.apache.logging.log4j.Level;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.CancelReason;
import org.pdtoolkit.schedule.operator.MergeRegion;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.units.GoDuration;

/**
 * Records the start and the end of each operator. The two operators of a merge are recorded as one.
 * An operator that is rejected before it starts changes nothing, and only the metrics count it.
 */
final class OperatorEvents {
    /** An operator's status in an event, with the message that PD logs for it. */
    private enum Status {
        STARTED("started", "started", "add operator"),
        FINISHED("finished", "finished", "operator finish"),
        CANCELED("canceled", "canceled", "operator canceled"),
        TIMEOUT("timeout", "timed out", "operator timeout"),
        REPLACED("replaced", "replaced", "replace old operator"),
        ABANDONED("abandoned", "abandoned", "operator abandoned");

        final String label;
        final String verb;
        final String title;

        Status(String label, String verb, String title) {
            this.label = label;
            this.verb = verb;
            this.title = title;
        }
    }

    private final Cluster cluster;
    private final EventSink sink;

    /**
     * The regions whose running operator was only counted. Its end is only counted too, and every
     * other operator gets both events.
     */
    private final Set<Long> summarized = new HashSet<>();

    OperatorEvents(Cluster cluster, EventSink sink) {
        this.cluster = cluster;
        this.sink = sink;
    }

    void onStart(Operator operator) {
        if (passive(operator)) {
            return;
        }
        if (!sink.admit(Budget.OPERATORS, operator.description(), 1)) {
            summarized.add(operator.regionId());
            summarize(operator, Status.STARTED);
            return;
        }
        Map<String, String> fields = new HashMap<>();
        fields.put("kinds", OperatorKind.text(operator.kinds()));
        fields.put(
                "steps",
                operator.steps().stream().map(Step::text).collect(Collectors.joining("; ")));
        if (!operator.info().isEmpty()) {
            StringJoiner details = new StringJoiner(" ");
            operator.info().forEach((name, value) -> details.add(name + ":" + value));
            fields.put("details", details.toString());
        }
        record(operator, Status.STARTED, "", fields);
    }

    /** Records an operator's end. An operator that is still running ends with the term. */
    void onEnd(Operator operator) {
        if (passive(operator)) {
            return;
        }
        Status status = endStatus(operator);
        if (summarized.remove(operator.regionId())) {
            summarize(operator, status);
            return;
        }
        long millis = cluster.now() - operator.startedAt();
        String suffix = " after " + GoDuration.formatMillis(millis);
        Map<String, String> fields = new HashMap<>();
        fields.put("duration_ms", Long.toString(millis));
        if (status != Status.FINISHED) {
            String step = operator.steps().get(operator.currentStep()).text();
            String reason = reason(operator, status, step);
            fields.put("step", step);
            fields.put("reason", reason);
            suffix += ": " + reason;
        }
        record(operator, status, suffix, fields);
    }

    private Status endStatus(Operator operator) {
        return switch (operator.status()) {
            case CREATED, STARTED -> Status.ABANDONED;
            case SUCCESS -> Status.FINISHED;
            case CANCELED, EXPIRED -> merged(operator) ? Status.FINISHED : Status.CANCELED;
            case REPLACED -> Status.REPLACED;
            case TIMEOUT -> Status.TIMEOUT;
        };
    }

    /** A merge removes its source, so the source's operator is canceled even after a success. */
    private boolean merged(Operator operator) {
        MergeRegion merge = merge(operator);
        Region target = merge == null ? null : cluster.regions().get(merge.target().id());
        return target != null && target.span().covers(merge.source().span());
    }

    private static String reason(Operator operator, Status status, String step) {
        return switch (status) {
            case ABANDONED -> "the PD leader stepped down";
            case REPLACED -> "an operator with a higher priority started";
            case TIMEOUT -> "this step did not finish: " + step;
            case STARTED, FINISHED, CANCELED -> cancelReason(operator);
        };
    }

    private static String cancelReason(Operator operator) {
        String reason = operator.cancelReason();
        Operator partner = operator.partner();
        if (partner == null || !reason.equals(CancelReason.RELATED_MERGE_REGION.text())) {
            return reason;
        }
        return switch (partner.status()) {
            case SUCCESS -> "the key range of the target region changed";
            case REPLACED -> "the target region got another operator";
            case CREATED, STARTED, CANCELED, EXPIRED, TIMEOUT ->
                    "target region: " + partner.cancelReason();
        };
    }

    private void summarize(Operator operator, Status status) {
        String phrase = operator.description() + " operators " + status.verb;
        sink.summarize(EventKind.OPERATOR, phrase, storeIds(operator, regions(operator)), 1);
    }

    private void record(
            Operator operator, Status status, String suffix, Map<String, String> fields) {
        fields.put("status", status.label);
        fields.put("creator", operator.description());
        List<Region> regions = regions(operator);
        String text =
                "region "
                        + Long.toUnsignedString(operator.regionId())
                        + ": "
                        + operator.description()
                        + " {"
                        + operator.briefWithoutKeys()
                        + "} "
                        + status.verb
                        + suffix;
        sink.record(
                Level.INFO,
                status.title,
                new HistoryEvent(
                        sink.unixMillis(),
                        EventKind.OPERATOR,
                        text,
                        regions.isEmpty() ? List.of(operator.regionId()) : EventParts.ids(regions),
                        storeIds(operator, regions),
                        regions.stream().map(EventParts::range).toList(),
                        fields,
                        0));
    }

    /** Returns the operator's regions; none if its region has left the cache. */
    private List<Region> regions(Operator operator) {
        MergeRegion merge = merge(operator);
        if (merge != null) {
            return List.of(merge.source(), merge.target());
        }
        Region region = cluster.regions().get(operator.regionId());
        return region == null ? List.of() : List.of(region);
    }

    /** Returns the stores that the steps name, or else the stores of the regions. */
    private static List<Long> storeIds(Operator operator, List<Region> regions) {
        Set<Long> ids = new LinkedHashSet<>();
        operator.steps().forEach(step -> ids.addAll(step.storeIds()));
        return ids.isEmpty() ? EventParts.storeIds(regions) : new ArrayList<>(ids);
    }

    private static boolean passive(Operator operator) {
        MergeRegion merge = merge(operator);
        return merge != null && merge.passive();
    }

    private static MergeRegion merge(Operator operator) {
        List<Step> steps = operator.steps();
        return !steps.isEmpty() && steps.getLast() instanceof MergeRegion merge ? merge : null;
    }
}
