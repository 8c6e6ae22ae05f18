package org.pdtoolkit.schedule.rule;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The TiDB object or tool that a placement rule was generated for. Such a rule must be changed at
 * its source: TiDB overwrites an edit in PD at the table's next DDL.
 *
 * @param subject a noun phrase, such as {@code the placement policy of table 104}
 * @param remedy how to change the rule, as an imperative clause
 */
public record RuleOwner(String subject, String remedy) {
    public static final String OPERATOR_GROUP = "tidb-operator";

    private static final Pattern POLICY = Pattern.compile("TiDB_DDL_(\\d{1,19})");
    private static final Pattern TIFLASH =
            Pattern.compile("(?:keyspace-\\d+-)?table-(\\d{1,19})-r");
    private static final Pattern RESTORE = Pattern.compile("restore-t(\\d{1,19})");

    /** Returns the owner of a rule, or empty for a rule that an administrator manages in PD. */
    public static Optional<RuleOwner> of(Rule.Key key) {
        Optional<String> table = tiflashTable(key);
        if (table.isPresent()) {
            String subject = "the TiFlash replicas of table " + table.get();
            return inSql(subject, "ALTER TABLE ... SET TIFLASH REPLICA");
        }
        Matcher restore = RESTORE.matcher(key.id());
        if (key.groupId().equals("pd") && restore.matches()) {
            String subject = "the online restore of table " + restore.group(1);
            return Optional.of(new RuleOwner(subject, "stop " + subject + " in BR"));
        }
        return ofGroup(key.groupId());
    }

    /** Returns the id of the table whose TiFlash replicas a rule of TiDB places. */
    public static Optional<String> tiflashTable(Rule.Key key) {
        Matcher id = TIFLASH.matcher(key.id());
        return key.groupId().equals("tiflash") && id.matches()
                ? Optional.of(id.group(1))
                : Optional.empty();
    }

    /** Returns the program that writes all rules of a group, or empty for any other group. */
    public static Optional<String> programOf(String groupId) {
        if (groupId.equals("tiflash") || groupId.startsWith("TiDB_")) {
            return Optional.of("TiDB");
        }
        return groupId.equals(OPERATOR_GROUP) ? Optional.of("TiDB Operator") : Optional.empty();
    }

    /** Returns whether BR added a rule for the duration of an online restore. */
    public static boolean isOfRestore(Rule.Key key) {
        return key.groupId().equals("pd") && RESTORE.matcher(key.id()).matches();
    }

    /** Returns the placement policy that all rules of a group were generated for. */
    public static Optional<RuleOwner> ofGroup(String groupId) {
        Matcher policy = POLICY.matcher(groupId);
        if (policy.matches()) {
            return inSql(
                    "the placement policy of table " + policy.group(1),
                    "ALTER PLACEMENT POLICY or ALTER TABLE ... PLACEMENT POLICY");
        }
        return switch (groupId) {
            case "TiDB_GLOBAL" ->
                    inSql(
                            "the global placement policy",
                            "ALTER PLACEMENT POLICY or ALTER RANGE global");
            case "TiDB_META" ->
                    inSql(
                            "the placement policy of TiDB's metadata",
                            "ALTER PLACEMENT POLICY or ALTER RANGE meta");
            default -> Optional.empty();
        };
    }

    private static Optional<RuleOwner> inSql(String subject, String statement) {
        return Optional.of(
                new RuleOwner(subject, "change " + subject + " in SQL (" + statement + ")"));
    }

    /** Returns the owner's remedy, or {@code otherwise} for a rule without an owner. */
    public static String remedy(Rule rule, String otherwise) {
        return of(rule.key()).map(RuleOwner::remedy).orElse(otherwise);
    }

    /** Returns {@code , or REMEDY}, or an empty string for a rule without an owner. */
    public static String alternative(Rule rule) {
        return of(rule.key()).map(owner -> ", or " + owner.remedy()).orElse("");
    }
}
