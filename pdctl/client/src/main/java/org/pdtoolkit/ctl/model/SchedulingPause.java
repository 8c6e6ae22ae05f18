package org.pdtoolkit.ctl.model;

import static org.pdtoolkit.ctl.client.PdClient.API;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.LabelPurpose;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.units.GoDuration;

/**
 * A paused scheduler, a paused checker, or a region label rule with {@code schedule=deny}. BR and
 * Lightning use all three.
 *
 * @param name the scheduler, the checker with the suffix {@code -checker}, or the rule's id
 * @param expires {@code null} if the pause is permanent or the server does not report its end
 * @param resume the request that ends the pause
 * @param purpose the job or table that a label rule was set for; may be empty
 */
public record SchedulingPause(
        Kind kind,
        String name,
        boolean permanent,
        Instant expires,
        Request resume,
        String purpose) {
    /** The names of the checkers in PD's API. */
    public static final List<String> CHECKERS =
            List.of("rule", "replica", "learner", "joint-state", "split", "merge", "affinity");

    private static final String NO_DELAY = "{\"delay\":0}";

    /** What is paused. */
    public enum Kind {
        SCHEDULER,
        CHECKER,
        LABEL
    }

    /** Reads all pauses from either program. */
    public static List<SchedulingPause> read(PdClient client) {
        List<SchedulingPause> pauses = new ArrayList<>();
        String paused = "schedulers?status=paused&timestamp=true";
        for (Object item : Fields.items(find(client, "the paused schedulers", paused))) {
            // An older pd-server lists only the names.
            String name = item instanceof String text ? text : Json.text(item, "name");
            String path = API + "schedulers/" + segment(name);
            Request resume = new Request("resume " + name, "POST", path, NO_DELAY);
            pauses.add(
                    new SchedulingPause(Kind.SCHEDULER, name, false, resumeAt(item), resume, ""));
        }
        for (String checker : CHECKERS) {
            String name = checker + "-checker";
            String path = "checker/" + checker;
            Object state = find(client, "the state of " + name, path + "?timestamp=true");
            if (Fields.flagOrFalse(state, "paused")) {
                Request resume = new Request("resume " + name, "POST", API + path, NO_DELAY);
                pauses.add(
                        new SchedulingPause(
                                Kind.CHECKER, name, false, resumeAt(state), resume, ""));
            }
        }
        for (Object rule :
                Fields.items(find(client, "the label rules", "config/region-label/rules"))) {
            Fields.listOrEmpty(rule, "labels").stream()
                    .filter(SchedulingPause::denies)
                    .findFirst()
                    .map(label -> ofLabel(rule, label))
                    .ifPresent(pauses::add);
        }
        return pauses;
    }

    /** Returns, for example, {@code the merge checker is paused until TIME}. */
    public String describe() {
        String subject =
                switch (kind) {
                    case SCHEDULER -> name + " is paused";
                    case CHECKER -> "the " + name.replace("-checker", " checker") + " is paused";
                    case LABEL ->
                            "the region label rule "
                                    + name
                                    + (" sets schedule=deny " + purpose).stripTrailing();
                };
        if (permanent) {
            return subject + " without a TTL";
        }
        return expires == null
                ? subject + "; the server does not report until when"
                : subject + " until " + Times.utc(expires);
    }

    private static boolean denies(Object label) {
        return Json.text(label, "key").equals("schedule")
                && Json.text(label, "value").equalsIgnoreCase("deny");
    }

    private static SchedulingPause ofLabel(Object rule, Object label) {
        String id = Json.text(rule, "id");
        String what = "remove schedule=deny from the label rule " + id;
        String path = API + "config/region-label/rule";
        List<?> others =
                Fields.listOrEmpty(rule, "labels").stream().filter(one -> !denies(one)).toList();
        Map<Object, Object> rest = new LinkedHashMap<>((Map<?, ?>) rule);
        rest.put("labels", others);
        Request resume =
                others.isEmpty()
                        ? new Request(what, "DELETE", path + "/" + segment(id), null)
                        : new Request(what, "POST", path, Json.compact(rest));
        boolean permanent = Json.text(label, "ttl").isEmpty();
        return new SchedulingPause(
                Kind.LABEL,
                id,
                permanent,
                permanent ? null : expiry(label),
                resume,
                purpose(rule, permanent));
    }

    private static String purpose(Object rule, boolean permanent) {
        List<KeySpan> spans = new ArrayList<>();
        for (Object range : Fields.listOrEmpty(rule, "data")) {
            spans.add(new KeySpan(key(range, "start_key"), key(range, "end_key")));
        }
        LabelRule.Label deny =
                new LabelRule.Label(
                        "schedule", "deny", "", "", permanent ? LabelRule.Label.NEVER : 0);
        return LabelPurpose.of(new LabelRule(Json.text(rule, "id"), 0, List.of(deny), spans));
    }

    /** Returns an empty key for text that is not hex, as in a redacted bundle. */
    private static Bytes key(Object range, String name) {
        try {
            return Bytes.wrap(HexFormat.of().parseHex(Json.text(range, name)));
        } catch (IllegalArgumentException notHex) {
            return Bytes.EMPTY;
        }
    }

    /** Returns {@code null} unless the start is in UTC, because zone names are ambiguous. */
    private static Instant expiry(Object label) {
        DateTimeFormatter unixDate =
                DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss 'UTC' yyyy", Locale.ENGLISH);
        try {
            return LocalDateTime.parse(Json.text(label, "start_at"), unixDate)
                    .toInstant(ZoneOffset.UTC)
                    .plusMillis(GoDuration.parseMillis(Json.text(label, "ttl")));
        } catch (DateTimeParseException | IllegalArgumentException e) {
            return null;
        }
    }

    private static Instant resumeAt(Object pause) {
        String text = Json.text(pause, "resume_at");
        return text.isEmpty() ? null : OffsetDateTime.parse(text).toInstant();
    }

    /** Returns {@code null} if the server lacks the object, or no store has joined yet. */
    private static Object find(PdClient client, String what, String path) {
        return client.find("get " + what, API + path);
    }

    private static String segment(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
