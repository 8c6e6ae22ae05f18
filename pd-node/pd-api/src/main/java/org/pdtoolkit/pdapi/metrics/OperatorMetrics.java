package org.pdtoolkit.pdapi.metrics;

import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.net.observe.Counters;
import org.pdtoolkit.net.observe.Histogram;
import org.pdtoolkit.net.observe.Histograms;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.schedule.operator.EnterJoint;
import org.pdtoolkit.schedule.operator.LeaveJoint;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorEvent;
import org.pdtoolkit.schedule.operator.OperatorListener;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.operator.SwitchWitnesses;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.units.PdRelease;

/**
 * Counts operator events and records operator durations.
 *
 * <p>Source: {@code pkg/schedule/operator/metrics.go} in PD.
 */
final class OperatorMetrics implements OperatorListener {
    /** The bucket bounds of PD's operator duration histograms, in seconds. */
    private static final long[] SECONDS = {
        1, 2, 4, 8, 16, 20, 40, 60, 90, 120, 180, 240, 300, 480, 600, 720, 900, 1200, 1800, 3600
    };

    /** The number of buckets in the region size histogram, which ranges from 1 MiB to 512 GiB. */
    private static final int SIZES = 20;

    /** Matches the descriptions of the hot region scheduler's operators. */
    private static final Pattern HOT = Pattern.compile("(move|transfer)-hot-(read|write)-(\\w+)");

    private final Counters events = new Counters("type", "event");
    private final Counters exceeded = new Counters("desc");
    private final Histograms sizes = new Histograms(() -> Histogram.ofSizes(SIZES), "type");
    private final Histograms durations = new Histograms(OperatorMetrics::durations, "type");
    private final Histograms steps = new Histograms(OperatorMetrics::durations, "type");
    private final Counters balanced = new Counters("type", "store", "direction");
    private final Counters pairs = balanced.withLabels("type", "source", "target");
    private final Counters leaderMoves = new Counters("type", "store");
    private final Counters peerMoves = new Counters("type", "store");
    private final Supplier<PdRelease> release;
    private final Counters cooled = new Counters("type", "rw", "store", "direction", "dim");

    OperatorMetrics(MetricRegistry metrics, Supplier<PdRelease> release) {
        this.release = release;
        metrics.counters(
                        "pd_scheduler_balance_leader",
                        "Balance moves of leaders, for the boards of PD 6.5 and 7.1.",
                        leaderMoves)
                .counters(
                        "pd_scheduler_balance_region",
                        "Balance moves of peers, for the boards of PD 6.5 and 7.1.",
                        peerMoves);
        metrics.counters(
                        "pd_schedule_operators_count",
                        "Number of operator events, by operator type and event.",
                        events)
                .counters(
                        "pd_schedule_operator_exceeded_store_limit",
                        "Number of operators rejected because they would exceed a store limit.",
                        exceeded)
                .histograms(
                        "pd_schedule_operator_region_size",
                        "Size of the region that each started operator acts on, in MiB.",
                        sizes)
                .histograms(
                        "pd_schedule_finish_operators_duration_seconds",
                        "Duration of successful operators.",
                        durations)
                .histograms(
                        "pd_schedule_finish_operator_steps_duration_seconds",
                        "Duration of finished operator steps.",
                        steps)
                .counters(
                        "pd_scheduler_balance_direction",
                        "Number of leaders and peers that balancing moved into or out of"
                                + " each store.",
                        balanced)
                .counters(
                        "pd_scheduler_hot_region_direction",
                        "Number of hot leaders and peers moved into or out of each store.",
                        cooled);
    }

    /** Removes the series of stores that no longer exist. */
    void retainStores(LongPredicate exists) {
        balanced.retainIds("store", exists);
        pairs.retainIds("source", exists);
        pairs.retainIds("target", exists);
        leaderMoves.retainIds("store", exists);
        peerMoves.retainIds("store", exists);
        cooled.retainIds("store", exists);
    }

    private static Histogram durations() {
        long[] bounds = new long[SECONDS.length + 1];
        bounds[0] = 500;
        for (int i = 0; i < SECONDS.length; i++) {
            bounds[i + 1] = SECONDS[i] * 1_000;
        }
        return Histogram.ofMillis(bounds);
    }

    @Override
    public void onEvent(Operator operator, OperatorEvent event) {
        String type = operator.description();
        events.of(type, event.text()).increment();
        if (event == OperatorEvent.START) {
            sizes.of(type).record(operator.sizeMib());
        } else if (event == OperatorEvent.EXCEED_LIMIT) {
            exceeded.of(type).increment();
        } else if (event == OperatorEvent.FINISH) {
            durations.of(type).record(operator.endedAt() - operator.startedAt());
            moved(operator, type);
        }
    }

    private void moved(Operator operator, String type) {
        Matcher hot = HOT.matcher(type);
        boolean isHot = hot.matches();
        boolean balances =
                type.equals(SchedulerType.BALANCE_LEADER.text())
                        || type.equals(SchedulerType.BALANCE_REGION.text());
        if ((!isHot && !balances) || operator.moves().isEmpty()) {
            return;
        }
        // Moving a peer together with its leadership counts as one move.
        var moves = operator.moves();
        Operator.Move move = moves.getLast();
        String from = Long.toUnsignedString(move.from());
        String to = Long.toUnsignedString(move.to());
        if (isHot) {
            String what = hot.group(1) + "-" + hot.group(3);
            String dimension = operator.info().getOrDefault("dimension", "");
            cooled.of(what, hot.group(2), from, "out", dimension).increment();
            cooled.of(what, hot.group(2), to, "in", dimension).increment();
        } else {
            countBalanceMove(type, from, to);
        }
    }

    private void countBalanceMove(String type, String from, String to) {
        PdRelease boards = release.get();
        if (boards.has(PdRelease.Trait.BALANCE_METRICS_BY_STORE)) {
            balanced.of(type, from, "out").increment();
            balanced.of(type, to, "in").increment();
        } else {
            pairs.of(type, from, to).increment();
            boolean leader = type.equals(SchedulerType.BALANCE_LEADER.text());
            for (String store : List.of(from + "-out", to + "-in")) {
                (leader ? leaderMoves.of("move-leader", store) : peerMoves.of("move-peer", store))
                        .increment();
            }
        }
    }

    @Override
    public void onStepFinished(Operator operator, Step step, long millis) {
        steps.of(name(step)).record(millis);
    }

    /** Returns PD's name for the step. */
    private static String name(Step step) {
        if (step instanceof EnterJoint) {
            return "ChangePeerV2Enter";
        } else if (step instanceof LeaveJoint) {
            return "ChangePeerV2Leave";
        } else if (step instanceof SwitchWitnesses) {
            return "BatchSwitchWitness";
        }
        return step.getClass().getSimpleName();
    }
}
