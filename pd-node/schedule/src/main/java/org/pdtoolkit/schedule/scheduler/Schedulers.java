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
import org.pdtoolkit.schedule.cluster.Trail;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.Operators;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.scheduler.Diagnosis.Status;
import org.pdtoolkit.schedule.scheduler.Diagnosis.Verdict;
import org.pdtoolkit.schedule.scheduler.SchedulerRefused.Problem;

/**
 * The running schedulers: each has its turn when its time has come, and what it finds goes into the
 * queue of operators.
 *
 * <p>Two things outlive a change of the leader: the list of schedulers, and what each of them keeps
 * for itself. What clients want changed is written first: {@link #add}, {@link #remove}, {@link
 * #configure} and {@link #forget} only say what to write, and {@link #follow} makes it true. What
 * schedulers find out by themselves is true first, and {@link #takeChanges} says what to write.
 *
 * <p>Thread: the owner of the cluster.
 */
public final class Schedulers {
    /** In {@link #pause}: every scheduler. */
    public static final String ALL = "all";

    private static final String BALANCE_RANGE = SchedulerType.BALANCE_RANGE.text();
    private static final String LAST_STORE = "The last store has been deleted";

    /**
     * An entry of the list {@code schedulers-v2}.
     *
     * @param type see {@link SchedulerType#listed()}
     * @param arguments keys in them are escaped as in a URL
     * @param disabled a standard scheduler that was removed, so that it does not come back
     */
    public record Entry(String type, List<String> arguments, boolean disabled) {
        public Entry {
            arguments = List.copyOf(arguments);
        }
    }

    /**
     * When a scheduler rests, in monotonic milliseconds.
     *
     * @param until exclusive
     */
    public record Pause(long since, long until) {
        public static final Pause NONE = new Pause(0, 0);
    }

    /**
     * What has to be stored.
     *
     * @param list all of it
     * @param configs those that change, by the names of the schedulers; an empty one is deleted
     * @param answer for the client; null when there is nothing to say
     */
    public record Changes(
            List<Entry> list, Map<String, Map<String, Object>> configs, String answer) {}

    private static final Comparator<Turn> URGENT_FIRST =
            Comparator.comparing(turn -> !turn.scheduler.type().urgent());

    private final Cluster cluster;
    private final Operators operators;
    private final SchedulerMaker maker;
    private final Map<String, Turn> running = new TreeMap<>();
    private List<Entry> list = List.of();

    /** By the names of the schedulers, as they are on disk or about to be. */
    private final Map<String, Map<String, Object>> stored = new HashMap<>();

    /** The same as they are on disk. A write that failed leaves a difference, and is repeated. */
    private final Map<String, Map<String, Object>> durable = new HashMap<>();

    /** Schedulers whose records are invalid. Only a client's request replaces such a record. */
    private Set<String> invalid = Set.of();

    public Schedulers(Cluster cluster, Operators operators) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
        this.operators = Objects.requireNonNull(operators, "operators");
        maker = new SchedulerMaker(cluster, operators);
    }

    /** The list of a new cluster. */
    public static List<Entry> standard() {
        return SchedulerType.STANDARD.stream()
                .map(type -> new Entry(type.listed(), List.of(), false))
                .toList();
    }

    /** Like {@link #follow(List, Map, Set)}, without invalid records. */
    public List<String> follow(List<Entry> entries, Map<String, Map<String, Object>> configs) {
        return follow(entries, configs, Set.of());
    }

    /**
     * Starts, changes and stops schedulers until they are what was stored. The kept configuration
     * of a scheduler wins over its arguments.
     *
     * @param entries empty: the standard ones
     * @param configs all that are kept, by the names of the schedulers
     * @param unreadable the schedulers whose records are invalid, and so not in {@code configs}
     * @return why some do not run: they are unknown, or a value is bad
     */
    public List<String> follow(
            List<Entry> entries, Map<String, Map<String, Object>> configs, Set<String> unreadable) {
        invalid = Set.copyOf(unreadable);
        list = entries.isEmpty() ? standard() : List.copyOf(entries);
        List<String> problems = new ArrayList<>();
        Set<String> wanted = new HashSet<>();
        for (Entry entry : list) {
            SchedulerType type = SchedulerType.ofListed(entry.type()).orElse(null);
            if (entry.disabled()) {
                continue;
            }
            if (type == null) {
                problems.add("unknown scheduler " + entry.type());
                continue;
            }
            wanted.add(name(type, entry));
            try {
                follow(type, entry, configs.get(name(type, entry)));
            } catch (SchedulerRefused e) {
                problems.add(name(type, entry) + ": " + e.getMessage());
            }
        }
        for (String name : List.copyOf(running.keySet())) {
            if (!wanted.contains(name)) {
                running.remove(name).scheduler.stop();
            }
        }
        durable.clear();
        configs.forEach((name, config) -> durable.put(name, Values.normal(config)));
        stored.clear();
        stored.putAll(durable);
        return problems;
    }

    private void follow(SchedulerType type, Entry entry, Map<String, Object> config) {
        String name = name(type, entry);
        Turn turn = running.get(name);
        if (turn == null) {
            Scheduler scheduler =
                    maker.make(
                            type, config == null ? maker.config(type, entry.arguments()) : config);
            scheduler.start();
            running.put(name, new Turn(scheduler, cluster));
        } else if (config != null && !Values.normal(config).equals(stored.get(name))) {
            turn.scheduler.become(config);
        }
    }

    private static String name(SchedulerType type, Entry entry) {
        return type == SchedulerType.SCATTER_RANGE && entry.arguments().size() == 3
                ? type.text() + "-" + entry.arguments().get(2)
                : type.text();
    }

    /**
     * A further scheduler.
     *
     * @param arguments see {@link Entry}
     * @throws SchedulerRefused if it runs already or does not like its arguments
     */
    public Changes add(SchedulerType type, List<String> arguments) {
        Scheduler scheduler = maker.make(type, maker.config(type, arguments));
        if (running.containsKey(scheduler.name())) {
            throw new SchedulerRefused(Problem.EXISTS);
        }
        List<Entry> longer = new ArrayList<>(list);
        // An entry of this name could not be started.
        longer.removeIf(listed -> runs(listed, scheduler.name()));
        Entry entry = new Entry(type.listed(), arguments, false);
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
     * One scheduler less, or the entry or invalid record of one that could not be started. A
     * standard one stays in the list, so that it does not come back.
     */
    public Changes remove(String name) {
        List<Entry> shorter = new ArrayList<>();
        for (Entry entry : list) {
            if (!runs(entry, name)) {
                shorter.add(entry);
            } else if (standard().stream().anyMatch(own -> own.type().equals(entry.type()))) {
                shorter.add(new Entry(entry.type(), entry.arguments(), true));
            }
        }
        if (shorter.equals(list) && !invalid.contains(name)) {
            throw new SchedulerRefused(Problem.NOT_FOUND);
        }
        return new Changes(shorter, Map.of(name, Map.of()), "The scheduler is removed.");
    }

    /** Whether the entry asks for this scheduler. */
    private static boolean runs(Entry entry, String name) {
        return !entry.disabled()
                && SchedulerType.ofListed(entry.type())
                        .filter(type -> name(type, entry).equals(name))
                        .isPresent();
    }

    /**
     * Other settings for a scheduler.
     *
     * @param input what a client sent
     */
    public Changes configure(String name, Map<String, Object> input) {
        return changed(name, get(name).changed(input));
    }

    /** A further range to be evened out; see {@link BalanceRange#withJob}. */
    public Changes addJob(Map<String, Object> input, List<String> keys) {
        return changed(BALANCE_RANGE, ranges().withJob(input, keys));
    }

    /** A range no longer to be evened out. */
    public Changes cancelJob(long id) {
        return changed(BALANCE_RANGE, ranges().withoutJob(id));
    }

    private BalanceRange ranges() {
        return (BalanceRange) get(BALANCE_RANGE);
    }

    private Changes changed(String name, Scheduler.Change change) {
        return new Changes(list, Map.of(name, change.config()), change.answer());
    }

    /** One store less for evict-leader or grant-leader, which goes with the last one. */
    public Changes forget(String name, long storeId) {
        Map<String, Object> rest = get(name).without(storeId);
        return rest.isEmpty()
                ? new Changes(remove(name).list(), Map.of(name, rest), LAST_STORE)
                : new Changes(list, Map.of(name, rest), null);
    }

    /**
     * @throws SchedulerRefused if no such scheduler runs
     */
    public Scheduler get(String name) {
        return turn(name).scheduler;
    }

    private Turn turn(String name) {
        Turn turn = running.get(name);
        if (turn == null) {
            throw new SchedulerRefused(Problem.NOT_FOUND);
        }
        return turn;
    }

    /** Names of all that run, paused ones too. */
    public List<String> names() {
        return List.copyOf(running.keySet());
    }

    /**
     * Lets a scheduler rest, or all of them.
     *
     * @param seconds 0 or less: it goes on
     */
    public void pause(String name, long seconds) {
        long now = cluster.now();
        Pause pause = seconds <= 0 ? Pause.NONE : new Pause(now, now + seconds * 1_000);
        Collection<Turn> turns = name.equals(ALL) ? running.values() : List.of(turn(name));
        turns.forEach(turn -> turn.pause(pause));
    }

    /** Those that rest, by name. */
    public Map<String, Pause> paused() {
        Map<String, Pause> paused = new TreeMap<>();
        running.forEach((name, turn) -> paused.put(name, turn.pause()));
        paused.values().removeIf(Pause.NONE::equals);
        return paused;
    }

    /** For {@code schedulers-v2}. */
    public List<Entry> list() {
        return List.copyOf(list);
    }

    /** As {@link #tick(Trail)}, and no caller listens. */
    public void tick() {
        tick(Trail.SILENT);
    }

    /** A store has reported a region that a witness leads. */
    public void ledByWitness(Region region) {
        Turn turn = running.get(SchedulerType.TRANSFER_WITNESS_LEADER.text());
        if (turn != null) {
            ((TransferWitnessLeader) turn.scheduler).ledByWitness(region.id());
        }
    }

    /**
     * Lets every scheduler work whose time has come. Many of them share a limit, and those that
     * only even out always find something in a large cluster: the urgent ones come first.
     */
    public void tick(Trail trail) {
        List<Turn> turns = new ArrayList<>(running.values());
        turns.sort(URGENT_FIRST);
        for (Turn turn : turns) {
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
    }

    /** Takes all marks off the stores; this leadership is over. */
    public void stop() {
        running.values().forEach(turn -> turn.scheduler.stop());
        running.clear();
    }

    /** What a scheduler does and what keeps it from more. Null before its first round. */
    public Diagnosis diagnosis(String name) {
        Turn turn = running.get(name);
        return turn == null
                ? new Diagnosis(name, Status.DISABLED, "", cluster.now(), Map.of())
                : turn.diagnosis();
    }

    /** Why a store neither gives nor takes, by the names of the schedulers that pass it over. */
    public Map<String, Verdict> explainStore(long storeId) {
        Map<String, Verdict> verdicts = new TreeMap<>();
        running.forEach(
                (name, turn) -> {
                    Diagnosis diagnosis = turn.diagnosis();
                    Verdict verdict = diagnosis == null ? null : diagnosis.stores().get(storeId);
                    if (verdict != null) {
                        verdicts.put(name, verdict);
                    }
                });
        return verdicts;
    }

    /**
     * What schedulers have found out and is not stored yet, such as which store is slow. By the
     * names of the schedulers.
     */
    public Map<String, Map<String, Object>> takeChanges() {
        Map<String, Map<String, Object>> changes = new TreeMap<>();
        running.forEach(
                (name, turn) -> {
                    Map<String, Object> config = turn.scheduler.config();
                    if (!invalid.contains(name) && !config.equals(durable.get(name))) {
                        stored.put(name, config);
                        changes.put(name, config);
                    }
                });
        return changes;
    }
}
