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
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.AuditApi.Change;
import org.pdtoolkit.api.AuditApi.Entry;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.StoreApi;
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
                    "(?:"
                            + beforeId(StoreApi.STORE, SchedulingApi.REMOVE_STORE)
                            + "|-leader-scheduler-|store-limit\\.)(\\d+)|(?:store[_-]ids?|stores)"
                            + IDS);

    private static final Pattern REGIONS =
            Pattern.compile(
                    "(?:"
                            + beforeId(
                                    SchedulingApi.OPERATOR,
                                    RegionApi.UNCACHE,
                                    RegionApi.DELETE_STORED)
                            + ")(\\d+)|regions?_ids?"
                            + IDS);

    /** Matches the summaries of requests that may also come from BR, Lightning, TiCDC or TiUP. */
    private static final Pattern SHARED_WITH_TOOLS =
            Pattern.compile("(^| )(scheduling of|label rule) |online restore");

    private AuditEvents() {}

    /** Returns a regular expression for the paths of the routes without their last placeholder. */
    private static String beforeId(Route<?>... routes) {
        return Stream.of(routes)
                .map(route ->
                        route.path().replaceFirst("\\{\\w+}$", "").replaceAll("\\{\\w+}", "[^/]+"))
                .collect(Collectors.joining("|"));
    }

    /** Converts the parsed response of {@link AuditApi#RECORDS}, which may have edited records. */
    public static List<Entry> entries(Object tree) {
        try {
            return Json.readList(Object.class, Json.compact(tree)).stream().map(Entry::of).toList();
        } catch (InvalidJsonException e) {
            throw Json.invalid(e);
        }
    }

    /** Returns the caller's most reliable name. */
    public static String who(Entry record) {
        return Stream.of(record.etcdUser(), record.certificate(), record.user(), record.address())
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** Like {@link #who}, but names the TiDB server or the kind of tool that sent the request. */
    public static String actor(Entry record) {
        String who = who(record);
        boolean anonymous = who.equals(record.address());
        String tidb = record.tidb().replace(",", " or ");
        if (!tidb.isEmpty()) {
            boolean shared =
                    ConfigApi.SET.matches(record.target())
                            || record.isUnder(
                                    SchedulingApi.PAUSE_SCHEDULER,
                                    StoreApi.STORE,
                                    StoreApi.STORES,
                                    AdminApi.MARKER,
                                    AdminApi.RESET_TS,
                                    AdminApi.SET_BASE_ID,
                                    AdminApi.SET_LOG_LEVEL)
                            || SHARED_WITH_TOOLS.matcher(record.summary()).find();
            return "TiDB "
                    + tidb
                    + (shared ? " or a tool on its host" : "")
                    + (anonymous ? "" : " as " + who);
        }
        // TiDB, BR and Lightning use the default name of PD's Go client.
        return anonymous && record.program().startsWith("pd-http-client")
                ? "TiDB or a TiDB tool at " + who
                : who;
    }

    /** Returns ok, started, denied or the HTTP status. */
    public static String result(Entry record) {
        String status = Long.toString(record.status());
        // PD also responds with 403 to some requests that it finds invalid.
        if (status.equals("401") || record.result().startsWith("permission denied")) {
            return "denied";
        }
        return Map.of("200", "ok", "0", "started").getOrDefault(status, status);
    }

    /** Returns whether this is the denial that a reader causes by reading the timeline. */
    static boolean isDeniedAuditRead(Entry record) {
        return result(record).equals("denied") && record.is(AuditApi.RECORDS);
    }

    /** Describes one changed field with its old and new value. */
    public static String change(Change change) {
        String field = change.field();
        String head = field.isEmpty() ? "" : field + ": ";
        Object before = change.before();
        Object after = change.after();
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
    static Optional<Instant> time(Entry record) {
        try {
            return Optional.of(Instant.parse(record.time()));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    static TimelineEvent event(Entry record, Instant time) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("audit", record.number());
        fields.put("who", who(record));
        fields.put("request", record.request());
        fields.put("result", result(record));
        fields.put("changes", record.changes());
        if (!record.tidb().isEmpty()) {
            fields.put("tidb", record.tidb());
        }
        StringBuilder subject = new StringBuilder(record.target());
        subject.append('\n').append(record.body());
        String prefix = fieldPrefix(record);
        for (Change change : record.changes()) {
            subject.append('\n').append(prefix).append(change.field());
        }
        return new TimelineEvent(
                time,
                "change",
                text(record),
                record.member(),
                ids(REGIONS, subject),
                ids(STORES, subject),
                Stream.ofNullable(record.ranges())
                        .flatMap(List::stream)
                        .map(range ->
                                new TimelineEvent.KeyRange("", range.startKey(), range.endKey()))
                        .toList(),
                fields,
                0);
    }

    /** Returns the setting that contains the changed fields, if their names are store ids. */
    private static String fieldPrefix(Entry record) {
        return record.is(StoreApi.SET_LIMIT, StoreApi.SET_LIMITS)
                        && !ConfigApi.SCHEDULE.matches(record.subject())
                ? "store-limit."
                : "";
    }

    /** Says what a request did, or returns an empty string if the record does not show that. */
    public static String action(Entry record) {
        List<Change> all = record.changes();
        // A change without a field name, such as a new scheduler, says less than its request.
        List<Change> changes = all.stream().filter(c -> !c.field().isEmpty()).toList();
        List<String> shown = new ArrayList<>();
        for (Change change : changes.subList(0, Math.min(changes.size(), CHANGES_SHOWN_MAX))) {
            shown.add(cut(fieldPrefix(record) + change(change), CHANGE_CHARS_MAX));
        }
        if (changes.size() > shown.size()) {
            shown.add("and " + (changes.size() - shown.size()) + " more");
        }

        ChangeSentences sentences = new ChangeSentences(record);
        String action = result(record).equals("ok") ? sentences.sentence() : "";
        if (action.isEmpty() && !shown.isEmpty()) {
            String subject = sentences.subject();
            action =
                    "changed "
                            + (subject.isEmpty() ? "" : subject + ": ")
                            + String.join(", ", shown);
        }
        return action;
    }

    private static String text(Entry record) {
        List<Change> all = record.changes();
        String result = result(record);
        String body = cut(record.body().replaceAll("\\s+", " "), BODY_CHARS_MAX);
        String action = action(record);
        List<String> remarks = new ArrayList<>();
        if (!action.isEmpty()) {
            remarks.add(record.request());
        } else if (all.size() == 1 && isShortValue(all.get(0).before())) {
            remarks.add(change(all.get(0)));
        }
        if (!result.equals("ok")) {
            remarks.add(result.matches("[45]\\d\\d") ? "failed with " + result : result);
        }
        // The note is about the list of fields, which a summary replaces.
        remarks.add(record.summary().isEmpty() ? record.note() : "");
        remarks.add(record.intact() ? "" : "ALTERED");
        remarks.add("audit " + record.number());
        remarks.removeIf(String::isEmpty);
        return actor(record)
                + " "
                + (action.isEmpty() ? "sent " + (record.request() + " " + body).strip() : action)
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
