package org.pdtoolkit.ctl.model;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.RuleApi.RegionLabel;
import org.pdtoolkit.api.RuleApi.RegionLabelRule;
import org.pdtoolkit.api.SchedulingApi;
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
        for (SchedulingApi.PausedScheduler one :
                client.find("get the paused schedulers", SchedulingApi.PAUSES).orElse(List.of())) {
            Request resume =
                    new Request(
                            "resume " + one.name(),
                            SchedulingApi.PAUSE_SCHEDULER.at(one.name()),
                            NO_DELAY);
            pauses.add(
                    new SchedulingPause(
                            Kind.SCHEDULER, one.name(), false, one.resumeAt(), resume, ""));
        }
        for (String checker : CHECKERS) {
            String name = checker + "-checker";
            Request resume =
                    new Request(
                            "resume " + name, SchedulingApi.PAUSE_CHECKER.at(checker), NO_DELAY);
            client.find(
                            "get the state of " + name,
                            SchedulingApi.CHECKER.at(checker).query("timestamp=true"))
                    .filter(SchedulingApi.CheckerState::paused)
                    .ifPresent(state ->
                            pauses.add(
                                    new SchedulingPause(
                                            Kind.CHECKER,
                                            name,
                                            false,
                                            state.resumeAt(),
                                            resume,
                                            "")));
        }
        for (RegionLabelRule rule :
                client.find("get the label rules", RuleApi.LABEL_RULES).orElse(List.of())) {
            rule.labels().stream()
                    .filter(SchedulingPause::denies)
                    .findFirst()
                    .ifPresent(label -> pauses.add(ofLabel(rule, label)));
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

    private static boolean denies(RegionLabel label) {
        return label.key().equals("schedule") && label.value().equalsIgnoreCase("deny");
    }

    private static SchedulingPause ofLabel(RegionLabelRule rule, RegionLabel label) {
        String id = rule.id();
        String what = "remove schedule=deny from the label rule " + id;
        List<RegionLabel> others = rule.labels().stream().filter(one -> !denies(one)).toList();
        RegionLabelRule rest =
                new RegionLabelRule(id, rule.index(), others, rule.ruleType(), rule.data());
        Request resume =
                others.isEmpty()
                        ? new Request(what, RuleApi.DELETE_LABEL_RULE.at(id))
                        : new Request(what, RuleApi.SET_LABEL_RULE, Json.compact(rest));
        boolean permanent = label.ttl().isEmpty();
        return new SchedulingPause(
                Kind.LABEL,
                id,
                permanent,
                permanent ? null : expiry(label),
                resume,
                purpose(rule, permanent));
    }

    private static String purpose(RegionLabelRule rule, boolean permanent) {
        List<KeySpan> spans =
                rule.data().stream()
                        .map(range -> new KeySpan(key(range.startKey()), key(range.endKey())))
                        .toList();
        LabelRule.Label deny =
                new LabelRule.Label(
                        "schedule", "deny", "", "", permanent ? LabelRule.Label.NEVER : 0);
        return LabelPurpose.of(new LabelRule(rule.id(), 0, List.of(deny), spans));
    }

    /** Returns an empty key for text that is not hex, as in a redacted bundle. */
    private static Bytes key(String hex) {
        try {
            return Bytes.wrap(HexFormat.of().parseHex(hex));
        } catch (IllegalArgumentException notHex) {
            return Bytes.EMPTY;
        }
    }

    /** Returns {@code null} unless the start is in UTC, because zone names are ambiguous. */
    private static Instant expiry(RegionLabel label) {
        DateTimeFormatter unixDate =
                DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss 'UTC' yyyy", Locale.ENGLISH);
        try {
            return LocalDateTime.parse(label.startAt(), unixDate)
                    .toInstant(ZoneOffset.UTC)
                    .plusMillis(GoDuration.parseMillis(label.ttl()));
        } catch (DateTimeParseException | IllegalArgumentException e) {
            return null;
        }
    }
}
