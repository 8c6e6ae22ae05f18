package org.pdtoolkit.ctl.timeline;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.client.Json;

/** Describes audit records, for {@code audit} and as events of the kind {@code change}. */
public final class AuditEvents {
    private static final int CHANGES_SHOWN_MAX = 3;
    private static final int CHANGE_CHARS_MAX = 160;
    private static final int BODY_CHARS_MAX = 120;
    private static final int VALUE_CHARS_MAX = 40;
    private static final String IDS = "\"?[:=] ?\\[?([\\d, ]+)";

    /** Matches store ids in a request's target or body, or in the name of a changed field. */
    static final Pattern STORES =
            Pattern.compile(
                    "(?:/store/|/delete/|-leader-scheduler-|store-limit\\.)(\\d+)"
                            + "|(?:store[_-]ids?|stores)"
                            + IDS);

    private static final Pattern REGIONS =
            Pattern.compile("(?:/operators/|/region/)(\\d+)|regions?_ids?" + IDS);

    /** Matches the requests and summaries that may also come from BR, Lightning, TiCDC or TiUP. */
    private static final Pattern SHARED_WITH_TOOLS =
            Pattern.compile(
                    "^\\w+ (config[? ]|schedulers/|admin/|store)"
                            + "| scheduling of | label rule |online restore");

    private AuditEvents() {}

    /** Returns the caller's most reliable name. */
    public static String who(Object record) {
        return Stream.of("etcd_user", "certificate", "user", "address")
                .map(name -> Json.text(record, name))
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** Like {@link #who}, but names the TiDB server or the kind of tool that sent the request. */
    public static String actor(Object record) {
        String who = who(record);
        boolean anonymous = who.equals(Json.text(record, "address"));
        String tidb = Json.text(record, "tidb").replace(",", " or ");
        if (!tidb.isEmpty()) {
            boolean shared =
                    SHARED_WITH_TOOLS
                            .matcher(request(record) + " " + Json.text(record, "summary"))
                            .find();
            return "TiDB "
                    + tidb
                    + (shared ? " or a tool on its host" : "")
                    + (anonymous ? "" : " as " + who);
        }
        // TiDB, BR and Lightning use the default name of PD's Go client.
        return anonymous && Json.text(record, "program").startsWith("pd-http-client")
                ? "TiDB or a TiDB tool at " + who
                : who;
    }

    /** Returns the name of an RPC, or an HTTP method and the path below the API's prefix. */
    public static String request(Object record) {
        String method = Json.text(record, "method");
        return method
                + " "
                + Json.text(record, "target")
                        .replaceFirst(method.equals("gRPC") ? "^.*/" : "^/[a-z-]+/api/v./", "");
    }

    public static boolean intact(Object record) {
        return Boolean.TRUE.equals(Json.field(record, "intact"));
    }

    /** Returns ok, started, denied or the HTTP status. */
    public static String result(Object record) {
        String status = Json.text(record, "status");
        // PD also responds with 403 to some requests that it finds invalid.
        if (status.equals("401") || Json.text(record, "result").startsWith("permission denied")) {
            return "denied";
        }
        return Map.of("200", "ok", "0", "started").getOrDefault(status, status);
    }

    /** Returns whether this is the denial that a reader causes by reading the timeline. */
    static boolean isDeniedAuditRead(Object record) {
        return result(record).equals("denied") && request(record).startsWith("GET audit?");
    }

    /** Describes one changed field with its old and new value. */
    public static String change(Object change) {
        String field = Json.text(change, "field");
        String head = field.isEmpty() ? "" : field + ": ";
        Object before = Json.field(change, "before");
        Object after = Json.field(change, "after");
        if (before instanceof List<?> old
                && after instanceof List<?> now
                && old.size() != now.size()) {
            return head
                    + Stream.concat(missing("-", old, now), missing("+", now, old))
                            .collect(Collectors.joining(" "));
        }
        return head + Json.compact(before) + " -> " + Json.compact(after);
    }

    private static Stream<String> missing(String sign, List<?> items, List<?> others) {
        return items.stream()
                .filter(item -> !others.contains(item))
                .map(item -> sign + Json.compact(item));
    }

    /** Returns no time for a record that was deleted or edited. */
    static Optional<Instant> time(Object record) {
        try {
            return Optional.of(Instant.parse(Json.text(record, "time")));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    static TimelineEvent event(Object record, Instant time) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("audit", Json.field(record, "number"));
        fields.put("who", who(record));
        fields.put("request", request(record));
        fields.put("result", result(record));
        fields.put("changes", Json.list(record, "changes"));
        if (!Json.text(record, "tidb").isEmpty()) {
            fields.put("tidb", Json.text(record, "tidb"));
        }
        StringBuilder subject = new StringBuilder(Json.text(record, "target"));
        subject.append('\n').append(Json.text(record, "body"));
        String prefix = fieldPrefix(record);
        for (Object change : Json.list(record, "changes")) {
            subject.append('\n').append(prefix).append(Json.text(change, "field"));
        }
        return new TimelineEvent(
                time,
                "change",
                text(record),
                Json.text(record, "member"),
                ids(REGIONS, subject),
                ids(STORES, subject),
                Json.list(record, "ranges").stream().map(TimelineEvent::range).toList(),
                fields,
                0);
    }

    /** Returns the setting that contains the changed fields, if their names are store ids. */
    private static String fieldPrefix(Object record) {
        return request(record).matches("POST stores?/(\\d+/)?limit(\\?.*)?") ? "store-limit." : "";
    }

    private static String text(Object record) {
        List<?> all = Json.list(record, "changes");
        // A change without a field name, such as a new scheduler, says less than its request.
        List<?> changes = all.stream().filter(c -> !Json.text(c, "field").isEmpty()).toList();
        List<String> shown = new ArrayList<>();
        for (Object change : changes.subList(0, Math.min(changes.size(), CHANGES_SHOWN_MAX))) {
            shown.add(cut(fieldPrefix(record) + change(change), CHANGE_CHARS_MAX));
        }
        if (changes.size() > shown.size()) {
            shown.add("and " + (changes.size() - shown.size()) + " more");
        }
        String result = result(record);
        String body = cut(Json.text(record, "body").replaceAll("\\s+", " "), BODY_CHARS_MAX);
        ChangeSentences sentences = new ChangeSentences(record);
        String action = result.equals("ok") ? sentences.sentence() : "";
        if (action.isEmpty() && !shown.isEmpty()) {
            String subject = sentences.subject();
            action =
                    "changed "
                            + (subject.isEmpty() ? "" : subject + ": ")
                            + String.join(", ", shown);
        }
        List<String> remarks = new ArrayList<>();
        if (!action.isEmpty()) {
            remarks.add(request(record));
        } else if (all.size() == 1 && isShortValue(Json.field(all.get(0), "before"))) {
            remarks.add(change(all.get(0)));
        }
        if (!result.equals("ok")) {
            remarks.add(result.matches("[45]\\d\\d") ? "failed with " + result : result);
        }
        // The note is about the list of fields, which a summary replaces.
        remarks.add(Json.text(record, "summary").isEmpty() ? Json.text(record, "note") : "");
        remarks.add(intact(record) ? "" : "ALTERED");
        remarks.add("audit " + Json.text(record, "number"));
        remarks.removeIf(String::isEmpty);
        return actor(record)
                + " "
                + (action.isEmpty() ? "sent " + (request(record) + " " + body).strip() : action)
                + " ("
                + String.join(", ", remarks)
                + ")";
    }

    private static boolean isShortValue(Object json) {
        return json != null
                && !(json instanceof List<?>)
                && Json.compact(json).length() <= VALUE_CHARS_MAX;
    }

    private static String cut(String text, int charsMax) {
        return text.codePointCount(0, text.length()) <= charsMax
                ? text
                : text.substring(0, text.offsetByCodePoints(0, charsMax)) + "...";
    }

    /** Returns the ids in the two groups of each match. */
    static List<String> ids(Pattern pattern, CharSequence text) {
        List<String> ids = new ArrayList<>();
        for (Matcher found = pattern.matcher(text); found.find(); ) {
            Stream.of(found.group(1), found.group(2))
                    .filter(list -> list != null)
                    .forEach(list -> ids.addAll(List.of(list.split("[, ]+", -1))));
        }
        return ids.stream().filter(id -> id.matches("[1-9]\\d{0,19}")).distinct().toList();
    }
}
