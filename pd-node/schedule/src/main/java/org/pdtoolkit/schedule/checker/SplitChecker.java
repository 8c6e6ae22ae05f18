package org.pdtoolkit.schedule.checker;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.Region;

/** Splits regions that span a boundary of region labels or placement rules. */
final class SplitChecker {
    static final String NAME = "split-checker";

    /**
     * The delay before a failed split at region label boundaries is retried. The other checkers run
     * in the meantime, so that a store that cannot split does not block repairs. A split at
     * placement rule boundaries is retried without delay, because the region cannot be repaired
     * until it is split.
     */
    private static final long RETRY_MILLIS = 600_000;

    /**
     * How long a split operator may run before the store is assumed to ignore it. A working store
     * splits within a second, and the command has been sent twice by this time.
     */
    private static final long IGNORED_AFTER_MILLIS = 10_000;

    private static final String AT_LABELS = "labeler-split-region";

    /**
     * The maximum number of split keys per command. If there are more keys, the command uses an
     * evenly spaced subset, and the resulting regions are split again later.
     */
    static final int KEYS_MAX = 4_096;

    private final Cluster cluster;

    /** The time of each region's failed split, oldest first. */
    private final Map<Long, Long> failures = new LinkedHashMap<>();

    SplitChecker(Cluster cluster) {
        this.cluster = cluster;
    }

    void failed(long regionId) {
        Iterator<Long> oldest = failures.values().iterator();
        while (oldest.hasNext() && cluster.now() - oldest.next() >= RETRY_MILLIS) {
            oldest.remove();
        }
        failures.remove(regionId);
        failures.put(regionId, cluster.now());
    }

    /**
     * Returns whether the store appears to ignore the running operator. Only operators that split a
     * region at region label boundaries are considered.
     */
    boolean isIgnored(Operator running) {
        return running.description().equals(AT_LABELS)
                && cluster.now() - running.startedAt() >= IGNORED_AFTER_MILLIS;
    }

    /**
     * Returns the split operator, or null if the region spans no boundary or its split at label
     * boundaries failed recently.
     */
    Operator check(Region region, DiagnosisListener trail) {
        if (cluster.labels().splits(region.span())) {
            Long failed = failures.get(region.id());
            if (failed != null && cluster.now() - failed < RETRY_MILLIS) {
                trail.onSkipped(NAME, Reason.REGION_NOT_SPLIT, region.id(), 0);
                return null;
            }
            return split(region, AT_LABELS, cluster.labels().splitKeys(region.span()), trail);
        }
        if (cluster.effectiveRules().splits(region.span())) {
            return split(
                    region, "rule-split-region", cluster.rules().splitKeys(region.span()), trail);
        }
        return null;
    }

    private Operator split(
            Region region, String description, List<Bytes> keys, DiagnosisListener trail) {
        int step = 1 + (keys.size() - 1) / KEYS_MAX;
        List<Bytes> some =
                IntStream.iterate(0, i -> i < keys.size(), i -> i + step)
                        .mapToObj(keys::get)
                        .toList();
        try {
            return OperatorFactory.split(
                    cluster,
                    region,
                    description,
                    Command.SplitPolicy.USE_KEY,
                    some,
                    OperatorKind.SPLIT);
        } catch (OperatorRefused e) {
            trail.onSkipped(NAME, Reason.CREATE_OPERATOR_FAILED, region.id(), 0);
            return null;
        }
    }
}
