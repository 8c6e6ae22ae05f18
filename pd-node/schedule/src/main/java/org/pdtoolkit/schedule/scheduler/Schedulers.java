package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.scheduler.Diagnosis.Status;
import org.pdtoolkit.schedule.scheduler.Diagnosis.Verdict;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException.Problem;
import org.pdtoolkit.units.PdRelease;

/**
 * Runs each scheduler at its interval and submits the resulting operators to the operator queue.
 *
 * <p>The scheduler list and each scheduler's configuration survive a PD leader change. Client
 * changes are persisted before they take effect: {@link #add}, {@link #remove}, {@link #configure}
 * and {@link #removeStore} only return what to persist, and {@link #applyPersisted} applies it.
 * State that a scheduler changes itself takes effect first, and {@link #takeChanges} returns it for
 * persisting.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class Schedulers {
    /** The name that selects every scheduler in {@link #pause}. */
    public static final String ALL = "all";

    private static final String BALANCE_RANGE = SchedulerType.BALANCE_RANGE.text();
    private static final String LAST_STORE = "The last store has been deleted";

    /**
     * An entry of the {@code schedulers-v2} list.
     *
     * @param type see {@link SchedulerType#listed()}
     * @param arguments the scheduler's arguments, with URL-escaped keys
     * @param disabled true for a removed default scheduler, so that it is not created again
     */
    public record Entry(String type, List<String> arguments, boolean disabled) {
        public Entry {
            arguments = List.copyOf(arguments);
        }
    }

    /**
     * The period for which a scheduler is paused, in monotonic milliseconds.
     *
     * @param until the end of the period, exclusive
     */
    public record Pause(long since, long until) {
        public static final Pause NONE = new Pause(0, 0);
    }

    /**
     * The changes to persist.
     *
     * @param list the complete scheduler list
     * @param configs the changed configurations, keyed by scheduler name; an empty configuration
     *     means deletion
     * @param message the response message, or null if there is none
     */
    public record Changes(
            List<Entry> list, Map<String, Map<String, Object>> configs, String message) {}

    private static final Comparator<ScheduleController> URGENT_FIRST =
            Comparator.comparing(turn -> !turn.scheduler.type().urgent());

    private final Cluster cluster;
    private final OperatorController operators;
    private final SchedulerFactory maker;
    private final Map<String, ScheduleController> running = new TreeMap<>();
    private final ScheduleController maintenance;
    private List<Entry> list = List.of();

    /** The configurations that are persisted or being persisted, keyed by scheduler name. */
    private final Map<String, Map<String, Object>> stored = new HashMap<>();

    /**
     * The configurations known to be persisted, keyed by scheduler name. If a write fails, the
     * entry here differs from the scheduler's current configuration, so the write is retried.
     */
    private final Map<String, Map<String, Object>> durable = new HashMap<>();

    /**
     * The names of the schedulers whose persisted configuration is invalid. Such a configuration is
     * overwritten only by a client request.
     */
    private Set<String> invalid = Set.of();

    public Schedulers(Cluster cluster, OperatorController operators) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
        this.operators = Objects.requireNonNull(operators, "operators");
        maker = new SchedulerFactory(cluster, operators);
        maintenance = new ScheduleController(new MaintenanceEviction(cluster, operators), cluster);
    }

    /** Returns the default scheduler list of a new cluster. */
    public static List<Entry> defaultEntries() {
        return SchedulerType.DEFAULTS.stream()
                .map(type -> new Entry(type.listed(), List.of(), false))
                .toList();
    }

    /**
     * Like {@link #applyPersisted(List, Map, Set)}, for the case that all persisted configurations
     * are readable.
     */
    public List<String> applyPersisted(
            List<Entry> entries, Map<String, Map<String, Object>> configs) {
        return applyPersisted(entries, configs, Set.of());
    }

    /**
     * Starts, updates and stops schedulers to match the persisted state. A scheduler's persisted
     * configuration takes precedence over its arguments.
     *
     * @param entries the scheduler list, or an empty list for the default schedulers
     * @param configs all persisted configurations, keyed by scheduler name
     * @param unreadable the schedulers whose persisted configurations are invalid and therefore
     *     missing from {@code configs}
     * @return an error message for each scheduler that is unknown or has an invalid configuration
     */
    public List<String> applyPersisted(
            List<Entry> entries, Map<String, Map<String, Object>> configs, Set<String> unreadable) {
        invalid = Set.copyOf(unreadable);
        list = entries.isEmpty() ? defaultEntries() : List.copyOf(entries);
        List<String> problems = new ArrayList<>();
        Set<String> wanted = new HashSet<>();
        for (Entry entry : list) {
            SchedulerType type = SchedulerType.ofListed(entry.type()).orElse(null);
            // The entry of split-bucket is kept only for the way back to pd-server.
            if (entry.disabled() || entry.type().equals(PdRelease.SPLIT_BUCKET)) {
                continue;
            }
            if (type == null) {
                problems.add("unknown scheduler " + entry.type());
                continue;
            }
            wanted.add(name(type, entry));
            try {
                applyPersisted(type, entry, configs.get(name(type, entry)));
            } catch (SchedulerRequestException e) {
                problems.add(name(type, entry) + ": " + e.getMessage());
            }
        }
        for (String name : List.copyOf(running.keySet())) {
            if (!wanted.contains(name)) {
                running.remove(name).scheduler.stop();
            }
        }
        durable.clear();
        configs.forEach((name, config) -> durable.put(name, ConfigValues.normalize(config)));
        stored.clear();
        stored.putAll(durable);
        return problems;
    }

    private void applyPersisted(SchedulerType type, Entry entry, Map<String, Object> config) {
        String name = name(type, entry);
        ScheduleController turn = running.get(name);
        if (turn == null) {
            Scheduler scheduler =
                    maker.create(
                            type, config == null ? maker.config(type, entry.arguments()) : config);
            scheduler.start();
            running.put(name, new ScheduleController(scheduler, cluster));
        } else if (config != null && !ConfigValues.normalize(config).equals(stored.get(name))) {
            turn.scheduler.applyConfig(config);
        }
    }

    /** Returns the name under which the scheduler of a list entry runs. */
    public static String name(SchedulerType type, Entry entry) {
        return type == SchedulerType.SCATTER_RANGE && entry.arguments().size() == 3
                ? type.text() + "-" + entry.arguments().get(2)
                : type.text();
    }

    /**
     * Returns the changes that add a scheduler.
     *
     * @param arguments see {@link Entry}
     * @throws SchedulerRequestException if the scheduler is already running or its arguments are
     *     invalid
     */
    public Changes add(SchedulerType type, List<String> arguments) {
        Scheduler scheduler = maker.create(type, maker.config(type, arguments));
        if (running.containsKey(scheduler.name())) {
            throw new SchedulerRequestException(Problem.EXISTS);
        }
        List<Entry> longer = new ArrayList<>(list);
        // The list may already have an entry for this scheduler that failed to start. Replace that
        // entry.
        longer.removeIf(listed -> enables(listed, scheduler.name()));
        Entry entry =
                new Entry(
                        type.listed(),
                        type == SchedulerType.BALANCE_RANGE
                                ? BalanceRange.listed(arguments)
                                : arguments,
                        false);
        int disabled = longer.indexOf(new Entry(type.listed(), arguments, true));
        if (disabled >= 0) {
            longer.set(disabled, entry);
        } else {
            longer.add(entry);
        }
        return new Changes(
                longer, Map.of(scheduler.name(), scheduler.config()), "The scheduler is created.");
    }

    /**
     * Returns the changes that remove a scheduler. For a scheduler that failed to start, the
     * changes remove its list entry or its invalid persisted configuration. A default scheduler
     * stays in the list as disabled, so that it is not created again.
     */
    public Changes remove(String name) {
        List<Entry> shorter = new ArrayList<>();
        for (Entry entry : list) {
            if (!enables(entry, name)) {
                shorter.add(entry);
            } else if (defaultEntries().stream().anyMatch(own -> own.type().equals(entry.type()))) {
                shorter.add(new Entry(entry.type(), entry.arguments(), true));
            }
        }
        if (shorter.equals(list) && !invalid.contains(name)) {
            throw new SchedulerRequestException(Problem.NOT_FOUND);
        }
        return new Changes(shorter, Map.of(name, Map.of()), "The scheduler is removed.");
    }

    /** Returns whether the entry enables the scheduler with this name. */
    private static boolean enables(Entry entry, String name) {
        return !entry.disabled()
                && SchedulerType.ofListed(entry.type())
                        .filter(type -> name(type, entry).equals(name))
                        .isPresent();
    }

    /**
     * Returns the changes that update a scheduler's configuration.
     *
     * @param input the request body
     */
    public Changes configure(String name, Map<String, Object> input) {
        return changed(name, get(name).updatedConfig(input));
    }

    /** Returns the changes that add a balance-range job; see {@link BalanceRange#withJob}. */
    public Changes addJob(Map<String, Object> input, List<String> keys) {
        return changed(BALANCE_RANGE, ranges().withJob(input, keys));
    }

    /** Returns the changes that cancel a balance-range job. */
    public Changes cancelJob(long id) {
        return changed(BALANCE_RANGE, ranges().withoutJob(id));
    }

    private BalanceRange ranges() {
        return (BalanceRange) get(BALANCE_RANGE);
    }

    private Changes changed(String name, Scheduler.ConfigUpdate change) {
        return new Changes(list, Map.of(name, change.config()), change.message());
    }

    /**
     * Returns the changes that remove a store from evict-leader or grant-leader. Removing the last
     * store removes the scheduler.
     */
    public Changes removeStore(String name, long storeId) {
        Map<String, Object> rest = get(name).configWithoutStore(storeId);
        return rest.isEmpty()
                ? new Changes(remove(name).list(), Map.of(name, rest), LAST_STORE)
                : new Changes(list, Map.of(name, rest), null);
    }

    /**
     * Returns the running scheduler with this name.
     *
     * @throws SchedulerRequestException if there is none
     */
    public Scheduler get(String name) {
        return controller(name).scheduler;
    }

    private ScheduleController controller(String name) {
        ScheduleController turn = running.get(name);
        if (turn == null) {
            throw new SchedulerRequestException(Problem.NOT_FOUND);
        }
        return turn;
    }

    /** Returns the names of all running schedulers, including paused ones. */
    public List<String> names() {
        return List.copyOf(running.keySet());
    }

    /**
     * Pauses one scheduler, or all of them if the name is {@link #ALL}.
     *
     * @param seconds the duration; 0 or less resumes the scheduler
     */
    public void pause(String name, long seconds) {
        long now = cluster.now();
        Pause pause = seconds <= 0 ? Pause.NONE : new Pause(now, now + seconds * 1_000);
        Collection<ScheduleController> turns =
                name.equals(ALL) ? running.values() : List.of(controller(name));
        turns.forEach(turn -> turn.pause(pause));
    }

    /** Returns the paused schedulers, keyed by name. */
    public Map<String, Pause> paused() {
        Map<String, Pause> paused = new TreeMap<>();
        running.forEach((name, turn) -> paused.put(name, turn.pause()));
        paused.values().removeIf(Pause.NONE::equals);
        return paused;
    }

    /** Returns the entries of {@code schedulers-v2}. */
    public List<Entry> list() {
        return List.copyOf(list);
    }

    /** Like {@link #tick(DiagnosisListener)}, without a listener. */
    public void tick() {
        tick(DiagnosisListener.SILENT);
    }

    /** Notifies transfer-witness-leader of a region whose leader is a witness. */
    public void ledByWitness(Region region) {
        ScheduleController turn = running.get(SchedulerType.TRANSFER_WITNESS_LEADER.text());
        if (turn != null) {
            ((TransferWitnessLeader) turn.scheduler).ledByWitness(region.id());
        }
    }

    /**
     * Runs every scheduler whose interval has elapsed. Schedulers that evict leaders run first:
     * many schedulers share a schedule limit, and in a large cluster the balancing schedulers would
     * always use it up.
     */
    public void tick(DiagnosisListener trail) {
        List<ScheduleController> turns = new ArrayList<>(running.values());
        turns.sort(URGENT_FIRST);
        // The listener would count these rounds as those of evict-leader-scheduler.
        tick(maintenance, DiagnosisListener.SILENT);
        for (ScheduleController turn : turns) {
            tick(turn, trail);
        }
    }

    private void tick(ScheduleController turn, DiagnosisListener trail) {
        try {
            List<Operator> found = turn.tick(trail);
            if (!found.isEmpty()) {
                operators.offer(found);
                turn.offered(found);
            }
        } catch (RuntimeException | StackOverflowError e) {
            turn.failed();
            cluster.failures().report(turn.scheduler.type().text(), e);
        }
    }

    /** Stops all schedulers and clears their flags on stores. Called when PD leadership ends. */
    public void stop() {
        running.values().forEach(turn -> turn.scheduler.stop());
        running.clear();
    }

    /** Returns the scheduler's diagnosis, or null if the scheduler has not run yet. */
    public Diagnosis diagnosis(String name) {
        ScheduleController turn = running.get(name);
        return turn == null
                ? new Diagnosis(name, Status.DISABLED, "", cluster.now(), Map.of())
                : turn.diagnosis();
    }

    /** Returns why schedulers skip the store as a source or target, keyed by scheduler name. */
    public Map<String, Verdict> explainStore(long storeId) {
        Map<String, Verdict> verdicts = new TreeMap<>();
        running.forEach((name, turn) -> {
            Diagnosis diagnosis = turn.diagnosis();
            Verdict verdict = diagnosis == null ? null : diagnosis.stores().get(storeId);
            if (verdict != null) {
                verdicts.put(name, verdict);
            }
        });
        return verdicts;
    }

    /**
     * Returns the configurations that must be persisted because their scheduler has changed its own
     * state, for example by detecting a slow store. Keyed by scheduler name.
     */
    public Map<String, Map<String, Object>> takeChanges() {
        Map<String, Map<String, Object>> changes = new TreeMap<>();
        running.forEach((name, turn) -> {
            Map<String, Object> config = turn.scheduler.config();
            if (!invalid.contains(name) && !config.equals(durable.get(name))) {
                stored.put(name, config);
                changes.put(name, config);
            }
        });
        return changes;
    }
}
