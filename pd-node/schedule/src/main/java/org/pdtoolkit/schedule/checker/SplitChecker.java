package org.pdtoolkit.schedule.checker;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Trail;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.operator.Kind;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.operator.Orders;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;

/** Splits regions where labels or placement rules change inside their keys. */
final class SplitChecker {
    static final String NAME = "split-checker";

    /**
     * How long a region that its store would not split at its labels is left whole. Until then the
     * other checkers have their turn: a store that cannot split must not keep a region from being
     * repaired. Where placement rules change inside a region, no repair is possible before a split.
     */
    private static final long RETRY_MILLIS = 600_000;

    /** A store that can split at a key does so within a second, and has been asked twice by now. */
    private static final long PATIENCE_MILLIS = 10_000;

    private static final String AT_LABELS = "labeler-split-region";

    /** Keys in one command. Of more, every n-th is taken, and the parts are split in turn. */
    static final int KEYS_MAX = 4_096;

    private final Cluster cluster;

    /** When regions could not be split, the oldest first. */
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

    /** Whether a running operator is a split at labels that its store does not seem to make. */
    boolean isIgnored(Operator running) {
        return running.description().equals(AT_LABELS)
                && cluster.now() - running.startedAt() >= PATIENCE_MILLIS;
    }

    /** Null when the region is all of one kind, or could not be split at its labels just now. */
    Operator check(Region region, Trail trail) {
        if (cluster.labels().splits(region.span())) {
            Long failed = failures.get(region.id());
            if (failed != null && cluster.now() - failed < RETRY_MILLIS) {
                trail.passedOver(NAME, Reason.REGION_NOT_SPLIT, region.id(), 0);
                return null;
            }
            return split(region, AT_LABELS, cluster.labels().splitKeys(region.span()), trail);
        }
        if (cluster.settings().on(Setting.ENABLE_PLACEMENT_RULES)
                && cluster.rules().splits(region.span())) {
            return split(
                    region, "rule-split-region", cluster.rules().splitKeys(region.span()), trail);
        }
        return null;
    }

    private Operator split(Region region, String description, List<Bytes> keys, Trail trail) {
        int step = 1 + (keys.size() - 1) / KEYS_MAX;
        List<Bytes> some =
                IntStream.iterate(0, i -> i < keys.size(), i -> i + step)
                        .mapToObj(keys::get)
                        .toList();
        try {
            return Orders.split(
                    cluster, region, description, Command.SplitPolicy.USE_KEY, some, Kind.SPLIT);
        } catch (OperatorRefused e) {
            trail.passedOver(NAME, Reason.CREATE_OPERATOR_FAILED, region.id(), 0);
            return null;
        }
    }
}
