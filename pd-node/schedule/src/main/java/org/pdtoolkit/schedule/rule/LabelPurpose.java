package org.pdtoolkit.schedule.rule;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.TableKey;

/** Describes region label rules in terms of the TiDB tables and jobs that they were set for. */
public final class LabelPurpose {
    private static final Pattern ATTRIBUTES =
            Pattern.compile("(?s)(?:keyspace/\\d+/)?schema/([^/]+)/([^/]+)(?:/([^/]+))?");
    private static final Pattern UUID_TEXT =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private LabelPurpose() {}

    /** Returns {@code table shop.orders} or a partition of it, if the rule holds its attributes. */
    public static Optional<String> attributesOf(String ruleId) {
        Matcher id = ATTRIBUTES.matcher(ruleId);
        if (!id.matches()) {
            return Optional.empty();
        }
        String table = id.group(1) + "." + id.group(2);
        return Optional.of(
                id.group(3) == null ? table : "partition " + id.group(3) + " of " + table);
    }

    /**
     * Returns whether the rule pauses scheduling for a job that ingests files. Lightning, IMPORT
     * INTO, ADD INDEX and BR's restore share code that names it with a random UUID and gives it a
     * TTL.
     */
    public static boolean isIngestPause(LabelRule rule) {
        return UUID_TEXT.matcher(rule.id()).matches()
                && rule.value("schedule").equalsIgnoreCase("deny")
                && rule.nextExpiryMillis() != LabelRule.Label.NEVER;
    }

    /** Returns the probable job behind an ingest pause. */
    public static String job(LabelRule rule) {
        TableKey first = rule.spans().isEmpty() ? null : TableKey.of(rule.spans().get(0).start());
        return first != null && first.index() != null
                ? "an index build or import"
                : "an import or restore";
    }

    /** Returns why a rule exists, such as {@code for an import or restore of table 104}, or "". */
    public static String of(LabelRule rule) {
        if (isIngestPause(rule)) {
            return "for " + job(rule) + " of " + tables(rule.spans());
        }
        return attributesOf(rule.id()).map(table -> "as an attribute of " + table).orElse("");
    }

    /** Names the tables in some key ranges. The text contains no keys. */
    public static String tables(List<KeySpan> spans) {
        TableKey first = spans.isEmpty() ? null : TableKey.of(spans.get(0).start());
        if (first == null) {
            return spans.equals(List.of(KeySpan.ALL))
                    ? "all keys"
                    : spans.size() == 1 ? "a key range" : spans.size() + " key ranges";
        }
        boolean alone = spans.stream().allMatch(first.tableSpan()::covers);
        return "table " + first.table() + (alone ? "" : " and others");
    }
}
