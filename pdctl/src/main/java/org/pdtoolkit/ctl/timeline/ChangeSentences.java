package org.pdtoolkit.ctl.timeline;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.AuditApi.Entry;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.KeyspaceApi;
import org.pdtoolkit.api.OutageApi;
import org.pdtoolkit.api.ResourceApi;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.ctl.timeline.RecordedChange.Kind;

/** Says in words what a successful audited request did, where a list of fields would not. */
record ChangeSentences(Entry record) {

    private static final int CLAUSES_MAX = 3;
    private static final int VALUE_CHARS_MAX = 80;
    private static final Pattern SETTING =
            Pattern.compile("\"(?:schedule\\.)?([\\w.-]+)\"\\s*:\\s*\"?([\\w.-]*)");

    private static final Pattern GROUP = Pattern.compile("gRPC (Add|Modify|Delete)ResourceGroup");
    private static final Pattern MAINTAINED = Pattern.compile("stores\\.(\\d+)\\.store_id");

    /** Returns a clause without its subject, or an empty string. */
    String sentence() {
        if (!record.summary().isEmpty()) {
            return record.summary();
        }
        if (record.is(SchedulingApi.PAUSE_SCHEDULER, SchedulingApi.PAUSE_CHECKER)
                && value("delay").matches("\\d{1,9}")) {
            String given = SchedulingApi.PAUSE_SCHEDULER.values(record.target()).getFirst();
            String name =
                    record.is(SchedulingApi.PAUSE_CHECKER)
                            ? "the " + given + " checker"
                            : given.replaceFirst("^all$", "all schedulers");
            Duration delay = Duration.ofSeconds(Long.parseLong(value("delay")));
            return delay.isZero()
                    ? "resumed " + name
                    : "paused " + name + " for " + Times.span(delay);
        }
        String parameter = record.query().replaceFirst(".*=", "");
        if (record.is(ConfigApi.SET) && record.query().matches("ttlSecond=\\d{1,9}")) {
            return temporary(Duration.ofSeconds(Long.parseLong(parameter)));
        }
        if (record.is(AdminApi.START_TASK, AdminApi.END_TASK)) {
            return (record.is(AdminApi.START_TASK) ? "began" : "ended")
                    + " the maintenance task "
                    + String.join("/", AdminApi.START_TASK.values(record.target()));
        }
        if (record.is(AdminApi.SET_MARKER, AdminApi.DELETE_MARKER)) {
            boolean pitr = AdminApi.MARKER.values(record.target()).getFirst().startsWith("pitr");
            return (record.is(AdminApi.SET_MARKER) ? "began a " : "ended a ")
                    + (pitr ? "point-in-time" : "snapshot")
                    + " restore";
        }
        Matcher group = GROUP.matcher(record.request());
        if (group.matches()) {
            return Map.of("Add", "created", "Modify", "changed", "Delete", "deleted")
                            .get(group.group(1))
                    + " resource group "
                    + value("(?:resource_group_)?name");
        }
        if (record.is(SchedulingApi.ADD_SCHEDULER, SchedulingApi.ADD_JOB)
                && !value("alias").isEmpty()) {
            // TiDB's alias is DB.TABLE.PARTITIONS.
            return "added a job that distributes " + value("alias").replaceFirst("\\.$", "");
        }
        if (record.is(SchedulingApi.CANCEL_JOB) && record.query().matches("job-id=\\d+")) {
            return "cancelled the distribution job " + parameter;
        }
        return record.is(OutageApi.BEGIN_MAINTENANCE, OutageApi.END_MAINTENANCE)
                ? maintenance()
                : settings();
    }

    /** Describes the changes of what a settings file holds, if the record has no others. */
    private String settings() {
        List<RecordedChange> changes = RecordedChange.of(record);
        if (changes.stream().anyMatch(change -> change.kind() == Kind.OTHER)) {
            return "";
        }
        boolean scheduler = changes.stream().anyMatch(change -> change.kind() == Kind.SCHEDULER);
        List<String> clauses =
                changes.stream()
                        .filter(change -> !scheduler || change.kind() == Kind.SCHEDULER)
                        .map(ChangeSentences::clause)
                        .toList();
        return clauses.stream().limit(CLAUSES_MAX).collect(Collectors.joining("; "))
                + (clauses.size() > CLAUSES_MAX
                        ? "; and " + (clauses.size() - CLAUSES_MAX) + " more"
                        : "");
    }

    private static String clause(RecordedChange change) {
        if (change.kind() == Kind.SCHEDULER) {
            return (change.after().equals(true) ? "added " : "removed ") + change.name();
        } else if (change.after() == null) {
            return "removed " + change.name() + ", which was " + shown(change.before());
        }
        return change.before() == null
                ? "set " + change.name() + " to " + shown(change.after())
                : "changed "
                        + change.name()
                        + " from "
                        + shown(change.before())
                        + " to "
                        + shown(change.after());
    }

    private static String shown(Object value) {
        return SafeText.cut(
                value instanceof String text && !text.isEmpty() ? text : Json.compact(value),
                VALUE_CHARS_MAX);
    }

    private String temporary(Duration ttl) {
        String settings =
                SETTING.matcher(record.body())
                        .results()
                        .map(one -> one.group(1) + (ttl.isZero() ? "" : "=" + one.group(2)))
                        .collect(Collectors.joining(", "));
        return ttl.isZero()
                ? "ended the temporary values of " + settings
                : "set temporary values for " + Times.span(ttl) + ": " + settings;
    }

    private String maintenance() {
        List<String> entered = new ArrayList<>();
        for (AuditApi.Change change : record.changes()) {
            Matcher field = MAINTAINED.matcher(change.field());
            if (field.matches()) {
                entered.add(field.group(1));
            }
        }
        if (record.is(OutageApi.END_MAINTENANCE)) {
            return entered.isEmpty() ? "" : "ended the maintenance of " + Words.allStores(entered);
        }
        List<String> named = AuditEvents.ids(AuditEvents.STORES, record.body());
        if (named.isEmpty()) {
            return "";
        }
        boolean renewed = entered.isEmpty() && record.note().isEmpty();
        return (renewed ? "renewed" : "began")
                + " the maintenance of "
                + Words.allStores(named)
                + " for "
                + value("duration")
                + (value("force").equals("true") ? ", with force" : "")
                + (value("who").isEmpty() ? "" : ", as " + value("who"));
    }

    /** Returns the changed object if only the request's body names it, or else an empty string. */
    String subject() {
        if (record.is(RuleApi.SET_RULE)) {
            return "placement rule " + value("group_id") + "/" + value("id");
        } else if (record.is(RuleApi.SET_GROUP)) {
            return "rule group " + value("id");
        } else if (record.is(RuleApi.SET_LABEL_RULE)) {
            return "label rule " + value("id");
        } else if (record.is(ResourceApi.CREATE_GROUP, ResourceApi.UPDATE_GROUP)) {
            return "resource group " + value("name");
        }
        return record.is(KeyspaceApi.CREATE, KeyspaceApi.CREATE_WITH_ID)
                ? "keyspace " + value("name|id")
                : "";
    }

    /** Returns a field of the body, which is JSON or protobuf text and may be truncated. */
    private String value(String name) {
        Matcher found =
                Pattern.compile(
                                "(?<![\\w-])(?:"
                                        + name
                                        + ")\"?\\s*:\\s*(?:\"((?:[^\"\\\\]|\\\\.)*+)|(\\w+))")
                        .matcher(record.body());
        return found.find() ? Objects.requireNonNullElse(found.group(1), found.group(2)) : "";
    }
}
