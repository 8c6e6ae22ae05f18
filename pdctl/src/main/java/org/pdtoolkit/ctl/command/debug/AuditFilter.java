package org.pdtoolkit.ctl.command.debug;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.api.Added;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.KeyspaceApi;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.timeline.AuditEvents;
import org.pdtoolkit.units.Secrets;

/**
 * Sanitizes audit records. A request may hold anything, and its result may repeat it, so only
 * numbers and the strings of known fields are kept. The changes are parts of PD's own state.
 */
record AuditFilter(Sanitizer sanitizer) {
    private static final Set<String> KNOWN_STRINGS =
            Set.of(
                    "action",
                    "barrier_id",
                    "force",
                    "group_id",
                    "id",
                    "name",
                    "policy",
                    "role",
                    "state",
                    "type",
                    "user");

    /** A limit or a duration, which pd-ctl sends as a string. */
    private static final Pattern QUANTITY = Pattern.compile("true|false|(\\d{1,5}[a-z]{0,2}){1,3}");

    private static final Pattern OUTCOME =
            Pattern.compile("begun|permission denied|[A-Z_]{2,20}(?=:|$)");
    private static final Pattern PARAMETER = Pattern.compile("([?&])(?:([\\w-]{1,30})=)?([^&]*)");

    /** A string in protobuf's text format. The record may end in the middle of it. */
    private static final Pattern PROTO_STRING =
            Pattern.compile("(?<!\\w)(\\w++): \"((?:[^\"\\\\]|\\\\.?)*+)\"?");

    /** The segment before a key, also in a request that matched no route. */
    private static final String BEFORE_KEY =
            RegionApi.BY_KEY.prefix().replaceFirst(".*(?=/\\w+/$)", "");

    /** A label, whose value is sanitized like a field with the name of its key. */
    private record Label(@Added Object key) {}

    /** Returns the sanitized copy of a record, as a {@link Json} value. */
    Object record(Object record) {
        Map<Object, Object> safe = new LinkedHashMap<>();
        if (record instanceof Map<?, ?> fields) {
            AuditApi.Entry known = AuditEvents.entries(List.of(record)).getFirst();
            fields.forEach((name, value) -> safe.put(name, field(known, name.toString(), value)));
        }
        return safe;
    }

    private Object field(AuditApi.Entry record, String name, Object value) {
        String text = String.valueOf(value);
        if (text.isEmpty()) {
            return value;
        }
        boolean keyspace = record.isUnder(KeyspaceApi.KEYSPACES);
        return switch (name) {
            case "summary" -> sanitizer.redacts() ? "" : sanitizer.text(text);
            case "target", "subject" -> target(text);
            case "body" -> record.method().equals("gRPC") ? proto(text) : json(text);
            case "result" -> {
                Matcher outcome = OUTCOME.matcher(text);
                yield outcome.lookingAt() ? outcome.group() : Secrets.HIDDEN;
            }
            case "changes" -> record.changes().stream().map(one -> change(one, keyspace)).toList();
            default -> tree(List.of(name), value, sanitizer::value);
        };
    }

    private String target(String target) {
        int query = target.indexOf('?') < 0 ? target.length() : target.indexOf('?');
        String path =
                target.substring(0, query)
                        .replaceFirst("(?s)" + BEFORE_KEY + ".+", BEFORE_KEY + "***");
        return sanitizer.text(path)
                + PARAMETER
                        .matcher(target.substring(query))
                        .replaceAll(found -> Matcher.quoteReplacement(parameter(found)));
    }

    private String parameter(MatchResult found) {
        String name = found.group(2);
        return found.group(1)
                + (name == null
                        ? Secrets.HIDDEN
                        : name + "=" + requestValue(List.of(name), found.group(3)));
    }

    private String json(String body) {
        try {
            return Json.compact(tree(List.of(), Json.parse(body), this::requestValue));
        } catch (CtlException truncatedOrNotJson) {
            return Secrets.HIDDEN;
        }
    }

    private String proto(String body) {
        return PROTO_STRING
                .matcher(body)
                .replaceAll(found -> {
                    String safe = requestValue(List.of(found.group(1)), found.group(2));
                    return Matcher.quoteReplacement(found.group(1) + ": \"" + safe + '"');
                });
    }

    private String requestValue(List<String> path, String value) {
        String name = path.isEmpty() ? "" : path.getLast();
        boolean known =
                KNOWN_STRINGS.contains(name)
                        || sanitizer.isKeyField(name)
                        || !name.equals("key") && QUANTITY.matcher(value).matches();
        return known ? sanitizer.keyspaceValue(path, value) : Secrets.HIDDEN;
    }

    private AuditApi.Change change(AuditApi.Change change, boolean keyspace) {
        List<String> path = List.of(change.field().split("\\.", -1));
        JsonStrings.Policy policy = keyspace ? sanitizer::keyspaceValue : sanitizer::value;
        return new AuditApi.Change(
                sanitizer.text(change.field()),
                tree(path, change.before(), policy),
                tree(path, change.after(), policy));
    }

    private Object tree(List<String> path, Object value, JsonStrings.Policy policy) {
        if (value instanceof Map<?, ?> fields) {
            Map<Object, Object> safe = new LinkedHashMap<>();
            fields.forEach((name, child) -> {
                List<String> longer = new ArrayList<>(path);
                if (name.equals("value")) {
                    longer.add(Objects.toString(Json.convert(Label.class, fields).key(), ""));
                }
                longer.add(name.toString());
                safe.put(name, tree(longer, child, policy));
            });
            return safe;
        }
        if (value instanceof List<?> items) {
            return items.stream().map(item -> tree(path, item, policy)).toList();
        }
        if (value instanceof String text) {
            return policy.apply(path, text);
        }
        return value != null && sanitizer.isSecret(path) ? Secrets.HIDDEN : value;
    }
}
