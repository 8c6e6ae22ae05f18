package org.pdtoolkit.ctl.model;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pdtoolkit.api.ConfigApi.Schedule;
import org.pdtoolkit.units.GoDuration;

/**
 * A setting, pause or missing scheduler that stops a part of scheduling, or a temporary value that
 * changes it.
 *
 * @param name the setting, scheduler, checker or label rule
 * @param state the condition, such as {@code leader-schedule-limit is 0}
 * @param effect what PD does not do as a result; may be empty
 * @param stops the work that cannot finish while the condition lasts
 * @param command the fixed words of the pdctl command that ends the condition; empty if there is
 *     none
 * @param arguments the arguments of that command, not quoted
 */
public record SchedulingBlock(
        String name,
        String state,
        String effect,
        Set<Work> stops,
        boolean temporary,
        String command,
        List<String> arguments) {
    private static final String CLEAR = "config delete temporary";
    private static final Set<Work> ALL = Set.of(Work.values());

    /** The kinds of scheduling that commands wait for. */
    public enum Work {
        REPAIR,
        REGION_BALANCE,
        LEADER_BALANCE
    }

    /**
     * A setting that stops something at some values.
     *
     * @param defaultValue PD's default value
     */
    private record Switch(
            String name,
            Function<Schedule, Object> stored,
            Predicate<String> off,
            String defaultValue,
            String effect,
            Set<Work> stops) {
        static Switch limit(
                String name,
                Function<Schedule, Object> stored,
                String defaultValue,
                String effect,
                Work... stops) {
            return new Switch(name, stored, "0"::equals, defaultValue, effect, Set.of(stops));
        }

        static Switch flag(String name, Function<Schedule, Object> stored, String effect) {
            return new Switch(name, stored, "false"::equals, "true", effect, Set.of());
        }

        static Switch delay(
                String name,
                Function<Schedule, Object> stored,
                Duration least,
                String defaultValue,
                String effect) {
            return new Switch(
                    name,
                    stored,
                    value -> !value.isEmpty() && GoDuration.parseMillis(value) >= least.toMillis(),
                    defaultValue,
                    effect,
                    Set.of());
        }
    }

    private static final List<Switch> SWITCHES =
            List.of(
                    new Switch(
                            "halt-scheduling",
                            Schedule::haltScheduling,
                            "true"::equals,
                            "false",
                            "PD repairs, drains and balances nothing",
                            ALL),
                    new Switch(
                            "scheduler-max-waiting-operator",
                            Schedule::schedulerMaxWaitingOperator,
                            "0"::equals,
                            "5",
                            "PD rejects the operators of all checkers and schedulers",
                            ALL),
                    Switch.limit(
                            "replica-schedule-limit",
                            Schedule::replicaScheduleLimit,
                            "64",
                            "PD repairs no replicas and drains no stores",
                            Work.REPAIR),
                    Switch.limit(
                            "leader-schedule-limit",
                            Schedule::leaderScheduleLimit,
                            "4",
                            "PD neither balances nor evicts leaders",
                            Work.LEADER_BALANCE),
                    Switch.limit(
                            "region-schedule-limit",
                            Schedule::regionScheduleLimit,
                            "2048",
                            "PD does not balance regions",
                            Work.REGION_BALANCE),
                    Switch.limit(
                            "hot-region-schedule-limit",
                            Schedule::hotRegionScheduleLimit,
                            "4",
                            "PD does not balance hot regions"),
                    Switch.limit(
                            "merge-schedule-limit",
                            Schedule::mergeScheduleLimit,
                            "8",
                            "PD merges no regions"),
                    Switch.limit(
                            "max-merge-region-size",
                            Schedule::maxMergeRegionSize,
                            "54",
                            "PD merges no regions"),
                    Switch.limit(
                            "max-merge-region-keys",
                            Schedule::maxMergeRegionKeys,
                            "540000",
                            "PD merges no regions with data"),
                    Switch.flag(
                            "enable-location-replacement",
                            Schedule::enableLocationReplacement,
                            "the replica checker moves no peer to improve its isolation"),
                    Switch.flag(
                            "enable-tikv-split-region",
                            Schedule::enableTikvSplitRegion,
                            "TiKV cannot split regions that grow"),
                    Switch.delay(
                            "max-store-down-time",
                            Schedule::maxStoreDownTime,
                            Duration.ofDays(1),
                            "30m",
                            "peers on a dead store are not replaced before then"),
                    Switch.delay(
                            "patrol-region-interval",
                            Schedule::patrolRegionInterval,
                            Duration.ofMinutes(1),
                            "10ms",
                            "the checkers hardly visit any regions"),
                    Switch.delay(
                            "split-merge-interval",
                            Schedule::splitMergeInterval,
                            Duration.ofDays(7),
                            "1h",
                            "PD merges nothing for that long after a split or a leader change"));

    /** The switches of the replica checker, which runs only without placement rules. */
    private static final List<Switch> REPLICA_SWITCHES =
            List.of(
                    Switch.flag(
                            "enable-remove-down-replica",
                            Schedule::enableRemoveDownReplica,
                            "peers on down stores are not replaced"),
                    Switch.flag(
                            "enable-replace-offline-replica",
                            Schedule::enableReplaceOfflineReplica,
                            "stores that are being removed do not drain"),
                    Switch.flag(
                            "enable-make-up-replica",
                            Schedule::enableMakeUpReplica,
                            "missing replicas are not added"),
                    Switch.flag(
                            "enable-remove-extra-replica",
                            Schedule::enableRemoveExtraReplica,
                            "surplus replicas are not removed"));

    private static final List<String> BALANCERS =
            List.of(
                    "balance-leader-scheduler",
                    "balance-region-scheduler",
                    "balance-hot-region-scheduler");

    /**
     * Returns the temporary values, followed by the stored settings that stop something.
     *
     * @param schedule the stored settings
     * @param placementRules whether placement rules are enabled
     */
    public static List<SchedulingBlock> inSettings(
            Schedule schedule, TemporarySettings temporary, boolean placementRules) {
        List<Switch> switches = new ArrayList<>(SWITCHES);
        if (!placementRules) {
            switches.addAll(REPLICA_SWITCHES);
        }
        List<SchedulingBlock> blocks = new ArrayList<>();
        for (TemporarySettings.Entry entry : temporary.entries()) {
            Optional<Switch> off =
                    switches.stream()
                            .filter(one ->
                                    one.name.equals(entry.key()) && one.off.test(entry.value()))
                            .findFirst();
            blocks.add(
                    new SchedulingBlock(
                            entry.key(),
                            entry.describe(),
                            off.map(Switch::effect).orElse(""),
                            off.map(Switch::stops).orElse(Set.of()),
                            true,
                            CLEAR,
                            List.of(entry.key())));
        }
        for (Switch setting : switches) {
            String value = setting.stored.apply(schedule).toString();
            if (setting.off.test(value)) {
                boolean overridden = temporary.find(setting.name).isPresent();
                blocks.add(
                        new SchedulingBlock(
                                setting.name,
                                setting.name + (overridden ? " will return to " : " is ") + value,
                                setting.effect,
                                overridden ? Set.of() : setting.stops,
                                false,
                                "config set",
                                List.of(setting.name, setting.defaultValue)));
            }
        }
        return blocks;
    }

    /** Returns a block for each default balance scheduler that is not in the given list. */
    public static List<SchedulingBlock> missingSchedulers(List<String> running) {
        return BALANCERS.stream()
                .filter(name -> !running.contains(name))
                .map(name ->
                        new SchedulingBlock(
                                name,
                                name + " is not running",
                                "",
                                workOf(name),
                                false,
                                "scheduler add",
                                List.of(name)))
                .toList();
    }

    /** Returns the block that a pause causes. */
    public static SchedulingBlock of(SchedulingPause pause) {
        boolean label = pause.kind() == SchedulingPause.Kind.LABEL;
        return new SchedulingBlock(
                pause.name(),
                pause.describe(),
                label ? "PD neither repairs nor balances the regions in its key ranges" : "",
                label ? ALL : workOf(pause.name()),
                !pause.permanent(),
                pause.permanent() ? "" : CLEAR,
                List.of(pause.name()));
    }

    private static Set<Work> workOf(String component) {
        return switch (component) {
            case "balance-region-scheduler" -> Set.of(Work.REGION_BALANCE);
            case "balance-leader-scheduler" -> Set.of(Work.LEADER_BALANCE);
            case "rule-checker", "replica-checker" -> Set.of(Work.REPAIR);
            default -> Set.of();
        };
    }

    /** Returns the state and its effect. */
    public String describe() {
        return effect.isEmpty() ? state : state + ": " + effect;
    }
}
