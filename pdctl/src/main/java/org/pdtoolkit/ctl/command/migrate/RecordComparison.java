package org.pdtoolkit.ctl.command.migrate;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.command.migrate.ClusterRecord.Point;
import org.pdtoolkit.units.PdRelease;

/** Compares the {@link ClusterRecord} from before a move with the current one. */
final class RecordComparison {
    private static final int SHOWN_MAX = 10;
    private static final String STOP =
            "stop the cluster's clients, and check which snapshot was restored";

    private final PdRelease release;
    private final ClusterRecord.Facts was;
    private final ClusterRecord.Facts is;
    private final Object before;
    private final Map<String, Object> after;
    private final CheckReport report = new CheckReport("migrate verify");

    /** Creates the comparison for a cluster whose server now reports {@code version}. */
    RecordComparison(Object before, Map<String, Object> after, String version) {
        this.release = PdRelease.parse(version).orElse(PdRelease.MASTER);
        this.before = before;
        this.after = after;
        was = Json.convert(ClusterRecord.Facts.class, before);
        is = Json.convert(ClusterRecord.Facts.class, after);
    }

    CheckReport run() {
        for (String section : after.keySet()) {
            switch (section) {
                case ClusterRecord.CLUSTER_ID ->
                        number(section, was.clusterId(), is.clusterId(), 0, "is still");
                case ClusterRecord.TIMESTAMP ->
                        number(section, was.timestamp(), is.timestamp(), 1, "went up to");
                case ClusterRecord.ID -> number(section, was.id(), is.id(), 1, "went up to");
                case ClusterRecord.ROUTES -> routes();
                case ClusterRecord.UNSTARTED -> unstartedMembers();
                case ClusterRecord.UNREPORTED -> {}
                default -> items(section);
            }
        }
        return report;
    }

    /** Requires a route for every key, except for those that had none before the move. */
    private void routes() {
        KeyRanges missing = KeyRanges.of(is.routes());
        KeyRanges lost = missing.without(KeyRanges.of(was.routes()));
        if (!lost.isEmpty()) {
            report.failed(ClusterRecord.ROUTES, Routes.describe(lost), Routes.NEXT_STEP);
        } else if (!missing.isEmpty()) {
            report.warning(
                    ClusterRecord.ROUTES,
                    "as before the move, " + Routes.describe(missing),
                    Routes.NEXT_STEP);
        } else {
            report.ok(ClusterRecord.ROUTES, Routes.COMPLETE);
        }
    }

    private void unstartedMembers() {
        for (Object urls : is.unstarted()) {
            report.warning(
                    ClusterRecord.MEMBERS,
                    "the member at " + Json.compact(urls) + " has not joined yet",
                    "start the member; after a move, run the script again to do so");
        }
    }

    private void number(String name, long old, long now, int expectedSign, String verb) {
        if (Integer.signum(Long.compareUnsigned(now, old)) == expectedSign) {
            report.ok(name, verb + " " + Long.toUnsignedString(now));
        } else {
            report.failed(
                    name,
                    "was " + Long.toUnsignedString(old) + " and is " + Long.toUnsignedString(now),
                    STOP);
        }
    }

    /** Returns a section's items under pd-node's names, without those that a move may change. */
    private static Map<String, Object> comparable(Object record, String section) {
        Map<String, Object> items = new TreeMap<>();
        boolean schedulers =
                section.equals(ClusterRecord.SCHEDULERS)
                        || section.equals(ClusterRecord.SCHEDULER_SETTINGS);
        if (Json.fields(record).get(section) instanceof Map<?, ?> map) {
            map.forEach((name, value) ->
                    items.put(
                            schedulers
                                    ? PdRelease.currentSchedulerName(name.toString())
                                    : name.toString(),
                            value));
        }
        if (schedulers) {
            // 'migrate check' has named this loss.
            items.remove(PdRelease.SPLIT_BUCKET_NAME);
        } else if (section.equals(ClusterRecord.SETTINGS)) {
            PdRelease.OLD_SETTING_NAMES.forEach((name, old) -> {
                if (items.containsKey(old)) {
                    items.put(name, items.remove(old));
                }
            });
        } else if (section.equals(ClusterRecord.SAFE_POINTS)) {
            // A release lists the GC worker's target; pd-node lists how far the services let it go.
            items.values().stream()
                    .map(RecordComparison::point)
                    .filter(point -> point.expiredAt() != null)
                    .map(Point::safePoint)
                    .min(Long::compareUnsigned)
                    .map(lowest -> new Point(lowest, null))
                    .ifPresent(lowest -> items.replace("service gc_worker", lowest));
        }
        return items;
    }

    private void items(String section) {
        if (was.unreported().contains(section) || is.unreported().contains(section)) {
            report.ok(section, "not compared: this release of pd-server does not report them");
        } else if (!(Json.fields(before).get(section) instanceof Map)) {
            report.failed(section, "not compared: the record lacks them", "use a complete record");
        } else {
            items(section, comparable(before, section), comparable(after, section));
        }
    }

    private void items(String section, Map<?, ?> old, Map<?, ?> now) {
        if (section.equals(ClusterRecord.SCHEDULERS) && old.isEmpty() && !now.isEmpty()) {
            report.warning(
                    section,
                    "not compared: the record has none, as when pd-server had not started"
                            + " scheduling",
                    "check them with 'pdctl scheduler show'");
            return;
        }
        Set<String> names = new TreeSet<>();
        old.keySet().forEach(name -> names.add(name.toString()));
        now.keySet().forEach(name -> names.add(name.toString()));
        // Versions of PD differ in which settings they have. 'migrate check' reports those.
        if (section.equals(ClusterRecord.SETTINGS)
                || section.equals(ClusterRecord.SCHEDULER_SETTINGS)) {
            names.removeIf(name -> !old.containsKey(name) || !now.containsKey(name));
        }
        if (section.equals(ClusterRecord.SCHEDULERS)) {
            // 'migrate check' and the conversion of the snapshot have named this loss.
            names.removeIf(
                    name -> !now.containsKey(name) && ReleaseChecks.lacksScheduler(release, name));
        }
        if (section.equals(ClusterRecord.MEMBERS)) {
            names.removeIf(name ->
                    was.members().containsKey(name)
                            && is.unstarted().contains(was.members().get(name).peerUrls()));
        }
        boolean safePoints = section.equals(ClusterRecord.SAFE_POINTS);
        List<String> differences = new ArrayList<>();
        for (String name : names) {
            boolean same =
                    safePoints
                            ? holds(point(old.get(name)), point(now.get(name)))
                            : old.containsKey(name) == now.containsKey(name)
                                    && equal(old.get(name), now.get(name));
            String change = name + " was " + text(old.get(name)) + " and is " + text(now.get(name));
            if (!same && isProvisional(name, old.get(name), now.get(name))) {
                report.warning(
                        section,
                        change,
                        "expected until scheduling starts, once the stores have reported");
            } else if (!same && isReset(name, now.get(name))) {
                report.warning(
                        section,
                        change,
                        "pd-server 7.1 and 8.1 do this at each leader change; set it again");
            } else if (!same) {
                differences.add(change);
            }
        }
        if (differences.isEmpty()) {
            report.ok(
                    section,
                    names.size()
                            + (safePoints ? " compared, none went back" : " compared, all equal"));
            return;
        }
        String step = "unless a client made this change, set the old value again";
        differences.stream().limit(SHOWN_MAX).forEach(text -> report.failed(section, text, step));
        if (differences.size() > SHOWN_MAX) {
            report.failed(
                    section,
                    (differences.size() - SHOWN_MAX) + " more differences",
                    "for all of them, run 'migrate record' again and compare the two files");
        }
    }

    /** Until it first runs, the hot region scheduler lists substitutes for query and cpu. */
    private static boolean isProvisional(String name, Object old, Object now) {
        return name.matches("balance-hot-region-scheduler\\..*-priorities")
                && usesNewerLoad(old) != usesNewerLoad(now);
    }

    /** See {@link PdRelease#resetsFlowRounding}. */
    private static boolean isReset(String name, Object now) {
        return name.equals("pd-server.flow-round-by-digit") && text(now).equals("127");
    }

    private static boolean usesNewerLoad(Object priorities) {
        return priorities instanceof List<?> list
                && (list.contains("query") || list.contains("cpu"));
    }

    /** Returns whether a safe point has not gone back, or was free to disappear. */
    private static boolean holds(Point old, Point now) {
        if (now == null) {
            long expiry = old.expiredAt() == null ? 0 : old.expiredAt();
            // A release lists no gc_worker before the first round of GC.
            return expiry == 0 ? old.safePoint() == 0 : expiry <= Instant.now().getEpochSecond();
        }
        long before = old == null ? 0 : old.safePoint();
        return Long.compareUnsigned(now.safePoint(), before) >= 0;
    }

    private static Point point(Object tree) {
        return tree == null ? null : Json.convert(Point.class, tree);
    }

    private static String text(Object value) {
        return value == null ? "absent" : Json.compact(value);
    }

    /** Compares JSON values. A zero value equals an absent one, because Go may omit it. */
    static boolean equal(Object first, Object second) {
        return Objects.equals(canonical(first), canonical(second));
    }

    private static Object canonical(Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> fields = new TreeMap<>();
            map.forEach((name, inner) -> fields.put(name.toString(), canonical(inner)));
            fields.values().removeIf(Objects::isNull);
            return fields.isEmpty() ? null : fields;
        } else if (value instanceof List<?> list) {
            return list.isEmpty() ? null : list.stream().map(RecordComparison::canonical).toList();
        } else if (value instanceof JsonNumber number) {
            BigDecimal decimal = new BigDecimal(number.text());
            return decimal.signum() == 0 ? null : decimal.stripTrailingZeros();
        }
        return "".equals(value) || Boolean.FALSE.equals(value) ? null : value;
    }
}
