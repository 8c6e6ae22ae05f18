package org.pdtoolkit.ctl.timeline;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.StoreApi;

/**
 * A field of an audit record, in the terms of a settings file.
 *
 * @param owner the store, member, scheduler or rule group, or an empty string for a setting
 * @param rule the rule's id, or an empty string
 * @param before null if the field was absent
 * @param after null if the field is absent afterwards
 */
public record RecordedChange(
        Kind kind, String owner, String rule, String key, Object before, Object after) {
    /** What a change is about, with the pattern of its qualified field. */
    public enum Kind {
        LIMIT("(?:limit|config\\.schedule\\.store-limit)\\.(?<owner>\\d+)\\.(?<key>\\w+-peer)"),
        SETTING("config\\.(?<key>.+)"),
        LABEL("store\\.(?<owner>\\d+)\\.store\\.labels\\.(?<key>.+)\\.value"),
        WEIGHT("store\\.(?<owner>\\d+)\\.status\\.(?<key>\\w+)_weight"),
        PRIORITY("members\\.(?<owner>.+)\\.leader_priority"),
        SCHEDULER("scheduler\\.(?<owner>[^.]+)"),
        SCHEDULER_SETTING("scheduler\\.(?<owner>[^.]+)\\.(?<key>.+)"),
        // The end of the group's id is ambiguous if an id contains the separator.
        RULE(
                "(?!.*\\.rules\\.(?:.*\\.)?rules\\..*\\.)"
                        + "group\\.(?<owner>.+?)\\.rules\\.(?<rule>.+)\\.(?<key>\\w+)"),
        GROUP("group\\.(?<owner>.+)\\.group_(?<key>index|override)"),
        OTHER("[^.]*\\.(?<key>.*)");

        private final Pattern pattern;

        Kind(String pattern) {
            this.pattern = Pattern.compile("(?s)" + pattern);
        }
    }

    /** Matches the fields that only repeat the name of their object. */
    private static final Pattern NAME =
            Pattern.compile("(?s)store\\..*\\.key|group\\.(?!.*\\.rules\\.).*\\.group_id");

    /** The qualifier of each resource's fields. The segments of its path fill the gaps. */
    private static final Map<Route<?>, String> QUALIFIERS =
            Map.ofEntries(
                    Map.entry(ConfigApi.ALL, "config."),
                    Map.entry(ConfigApi.SCHEDULE, "config.schedule."),
                    Map.entry(ConfigApi.REPLICATION, "config.replication."),
                    Map.entry(ConfigApi.REPLICATION_MODE, "config.replication-mode."),
                    Map.entry(ConfigApi.LABEL_PROPERTIES, "config.label-property."),
                    Map.entry(StoreApi.LIMITS, "limit."),
                    Map.entry(StoreApi.STORE, "store.%s."),
                    Map.entry(MemberApi.MEMBERS, ""),
                    Map.entry(SchedulingApi.CONFIG, "scheduler.%s."),
                    Map.entry(SchedulingApi.ROLES, "scheduler.%s.roles"),
                    Map.entry(RuleApi.RULE, "group.%s.rules.%s."),
                    Map.entry(RuleApi.GROUP, "group.%s.group_"),
                    Map.entry(RuleApi.BUNDLE, "group.%s."),
                    Map.entry(RuleApi.BUNDLES, "group."));

    /**
     * Returns the changes of a record. Those that a settings file cannot hold are of the kind
     * OTHER.
     */
    public static List<RecordedChange> of(AuditApi.Entry record) {
        List<RecordedChange> changes = new ArrayList<>();
        for (AuditApi.Change change : record.changes()) {
            if (record.is(SchedulingApi.ADD_SCHEDULER, SchedulingApi.REMOVE_SCHEDULER)
                    && change.field().isEmpty()) {
                schedulers(change.before(), change.after())
                        .forEach(name -> changes.add(of("scheduler." + name, true, false)));
                schedulers(change.after(), change.before())
                        .forEach(name -> changes.add(of("scheduler." + name, false, true)));
            } else if (!NAME.matcher(qualified(record, change.field())).matches()) {
                changes.add(of(qualified(record, change.field()), change.before(), change.after()));
            }
        }
        return changes;
    }

    private static Stream<?> schedulers(Object names, Object except) {
        return names instanceof List<?> all
                ? all.stream()
                        .filter(name ->
                                !(except instanceof List<?> others && others.contains(name)))
                : Stream.empty();
    }

    private static String qualified(AuditApi.Entry record, String field) {
        if (record.is(RuleApi.SET_RULE, RuleApi.SET_RULES)
                && field.matches("replication\\.[a-z-]+")) {
            return "config." + field;
        } else if (record.is(SchedulingApi.REMOVE_SCHEDULER) && field.startsWith("settings")) {
            // The settings of shuffle-region-scheduler are a bare list of roles.
            String key = field.equals("settings") ? ".roles" : field.substring("settings".length());
            return "scheduler." + values(SchedulingApi.REMOVE_SCHEDULER, record.target())[0] + key;
        }
        for (Map.Entry<Route<?>, String> resource : QUALIFIERS.entrySet()) {
            if (resource.getKey().matches(record.subject())) {
                return resource.getValue().formatted(values(resource.getKey(), record.subject()))
                        + field;
            }
        }
        return "other." + field;
    }

    private static Object[] values(Route<?> route, String target) {
        return route.values(target).stream()
                .map(value ->
                        URLDecoder.decode(
                                value.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25"),
                                StandardCharsets.UTF_8))
                .toArray();
    }

    private static RecordedChange of(String field, Object before, Object after) {
        for (Kind kind : Kind.values()) {
            Matcher found = kind.pattern.matcher(field);
            if (found.matches()) {
                return new RecordedChange(
                        kind,
                        group(found, "owner"),
                        group(found, "rule"),
                        group(found, "key"),
                        before,
                        after);
            }
        }
        return new RecordedChange(Kind.OTHER, "", "", field, before, after);
    }

    private static String group(Matcher found, String name) {
        return found.namedGroups().containsKey(name)
                ? Objects.requireNonNullElse(found.group(name), "")
                : "";
    }

    /** Returns the name under which {@code config apply} shows the value. */
    public String name() {
        return switch (kind) {
            case SETTING, OTHER -> key;
            case LIMIT -> "store " + owner + " " + key + "-limit";
            case LABEL -> "store " + owner + " label " + key;
            case WEIGHT -> "store " + owner + " " + key + "-weight";
            case PRIORITY -> "member " + owner + " leader-priority";
            case SCHEDULER -> "scheduler " + owner;
            case SCHEDULER_SETTING -> owner + "." + key;
            case RULE -> "rule " + owner + "/" + rule;
            case GROUP -> "rule group " + owner + " " + key;
        };
    }
}
