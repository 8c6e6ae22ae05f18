package org.pdtoolkit.ctl.timeline;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.text.Times;

/** Says in words what a successful audited request did, where a list of fields would not. */
final class ChangeSentences {
    private static final Pattern PAUSE = Pattern.compile("POST (schedulers|checker)/([^/?]+)");
    private static final Pattern TEMPORARY = Pattern.compile("POST config\\?ttlSecond=(\\d{1,9})");
    private static final Pattern SETTING =
            Pattern.compile("\"(?:schedule\\.)?([\\w.-]+)\"\\s*:\\s*\"?([\\w.-]*)");
    private static final Pattern TASK = Pattern.compile("(PUT|DELETE) maintenance/([^?]+)");
    private static final Pattern MARKER =
            Pattern.compile("(POST|DELETE) admin/cluster/markers/(snapshot|pitr)-.*");
    private static final Pattern GROUP = Pattern.compile("gRPC (Add|Modify|Delete)ResourceGroup");
    private static final Pattern MAINTAINED = Pattern.compile("stores\\.(\\d+)\\.store_id");

    private final Object record;
    private final String request;

    ChangeSentences(Object record) {
        this.record = record;
        request = AuditEvents.request(record);
    }

    /** Returns a clause without its subject, or an empty string. */
    String sentence() {
        if (!Json.text(record, "summary").isEmpty()) {
            return Json.text(record, "summary");
        }
        Matcher pause = PAUSE.matcher(request);
        if (pause.matches() && value("delay").matches("\\d{1,9}")) {
            String name =
                    pause.group(1).equals("checker")
                            ? "the " + pause.group(2) + " checker"
                            : pause.group(2).replaceFirst("^all$", "all schedulers");
            Duration delay = Duration.ofSeconds(Long.parseLong(value("delay")));
            return delay.isZero()
                    ? "resumed " + name
                    : "paused " + name + " for " + Times.span(delay);
        }
        Matcher temporary = TEMPORARY.matcher(request);
        if (temporary.matches()) {
            return temporary(Duration.ofSeconds(Long.parseLong(temporary.group(1))));
        }
        Matcher task = TASK.matcher(request);
        if (task.matches()) {
            return (task.group(1).equals("PUT") ? "began" : "ended")
                    + " the maintenance task "
                    + task.group(2);
        }
        Matcher marker = MARKER.matcher(request);
        if (marker.matches()) {
            return (marker.group(1).equals("POST") ? "began a " : "ended a ")
                    + marker.group(2).replace("pitr", "point-in-time")
                    + " restore";
        }
        Matcher group = GROUP.matcher(request);
        if (group.matches()) {
            return Map.of("Add", "created", "Modify", "changed", "Delete", "deleted")
                            .get(group.group(1))
                    + " resource group "
                    + value("(?:resource_group_)?name");
        }
        if (request.matches("POST schedulers|PUT scheduler-config/balance-range-scheduler/job")
                && !value("alias").isEmpty()) {
            // TiDB's alias is DB.TABLE.PARTITIONS.
            return "added a job that distributes " + value("alias").replaceFirst("\\.$", "");
        }
        if (request.matches("DELETE scheduler-config/balance-range-scheduler/job\\?job-id=\\d+")) {
            return "cancelled the distribution job " + request.replaceFirst(".*=", "");
        }
        return request.matches("(POST|DELETE) stores/maintenance(\\?.*)?") ? maintenance() : "";
    }

    private String temporary(Duration ttl) {
        String settings =
                SETTING.matcher(Json.text(record, "body"))
                        .results()
                        .map(one -> one.group(1) + (ttl.isZero() ? "" : "=" + one.group(2)))
                        .collect(Collectors.joining(", "));
        return ttl.isZero()
                ? "ended the temporary values of " + settings
                : "set temporary values for " + Times.span(ttl) + ": " + settings;
    }

    private String maintenance() {
        List<String> entered = new ArrayList<>();
        for (Object change : Json.list(record, "changes")) {
            Matcher field = MAINTAINED.matcher(Json.text(change, "field"));
            if (field.matches()) {
                entered.add(field.group(1));
            }
        }
        if (request.startsWith("DELETE")) {
            return entered.isEmpty() ? "" : "ended the maintenance of " + stores(entered);
        }
        List<String> named = AuditEvents.ids(AuditEvents.STORES, Json.text(record, "body"));
        if (named.isEmpty()) {
            return "";
        }
        boolean renewed = entered.isEmpty() && Json.text(record, "note").isEmpty();
        return (renewed ? "renewed" : "began")
                + " the maintenance of "
                + stores(named)
                + " for "
                + value("duration")
                + (value("force").equals("true") ? ", with force" : "")
                + (value("who").isEmpty() ? "" : ", as " + value("who"));
    }

    private static String stores(List<String> ids) {
        return (ids.size() == 1 ? "store " : "stores ") + String.join(", ", ids);
    }

    /** Returns the changed object if only the request's body names it, or else an empty string. */
    String subject() {
        return switch (request.replaceFirst("\\?.*", "")) {
            case "POST config/rule" -> "placement rule " + value("group_id") + "/" + value("id");
            case "POST config/rule_group" -> "rule group " + value("id");
            case "POST config/region-label/rule" -> "label rule " + value("id");
            case "POST config/group", "PUT config/group" -> "resource group " + value("name");
            case "POST keyspaces", "POST keyspaces/id" -> "keyspace " + value("name|id");
            default -> "";
        };
    }

    /** Returns a field of the body, which is JSON or protobuf text and may be truncated. */
    private String value(String name) {
        Matcher found =
                Pattern.compile(
                                "(?<![\\w-])(?:"
                                        + name
                                        + ")\"?\\s*:\\s*(?:\"((?:[^\"\\\\]|\\\\.)*+)|(\\w+))")
                        .matcher(Json.text(record, "body"));
        return found.find() ? Objects.requireNonNullElse(found.group(1), found.group(2)) : "";
    }
}
