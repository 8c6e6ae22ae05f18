package org.pdtoolkit.schedule.outage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Whether a set of stores may stop together.
 *
 * @param stores the ids of the stores to stop, ascending
 * @param regions the number of regions checked
 * @param affected the number of regions that have a peer on these stores, or are about to get one
 * @param problems the reasons against stopping, one for each cause
 * @param unconfirmed the stores that regions rely on and that have sent nothing within the time
 *     that the caller asked for. They may have failed without PD noticing yet
 * @param drState the state of dr-auto-sync; empty in majority mode, or if the server does not check
 *     it
 * @param needsAsync whether the stop takes the last voter of a site or makes PD leave sync, so that
 *     writes continue only in state async
 * @param warnings facts that do not prevent the stop
 */
public record OutageVerdict(
        List<Long> stores,
        long regions,
        long affected,
        List<Problem> problems,
        List<Long> unconfirmed,
        String drState,
        boolean needsAsync,
        List<String> warnings) {
    private static final int NAMED_STORES_MAX = 10;

    /**
     * The regions that have one cause in common.
     *
     * @param cause a {@link Cause#word}; a newer server may send others
     * @param count the number of regions, or of key ranges for holes
     * @param stores the other stores that contribute to the problem, ascending
     * @param examples up to {@link OutageCheck#EXAMPLES_MAX} of the regions, in key order
     */
    public record Problem(
            String cause, String message, long count, List<Long> stores, List<Example> examples) {
        public Problem {
            stores = List.copyOf(stores);
            examples = List.copyOf(examples);
        }

        public boolean is(Cause other) {
            return cause.equals(other.word());
        }
    }

    /**
     * A region and the state of its peers, or a hole and its keys.
     *
     * @param region the region id; 0 for a hole
     */
    public record Example(long region, String detail) {}

    public OutageVerdict {
        stores = List.copyOf(stores);
        problems = List.copyOf(problems);
        unconfirmed = List.copyOf(unconfirmed);
        warnings = List.copyOf(warnings);
    }

    /** Returns whether every region was checked and stays available. */
    public boolean safe() {
        return problems.isEmpty();
    }

    /**
     * Returns whether the only problems are gaps in PD's knowledge, as just after an election. Such
     * a verdict is not safe, but may become safe without any action.
     */
    public boolean undecided() {
        return accepting(Cause.STORE_UNKNOWN)
                        .accepting(Cause.UNKNOWN_OPERATOR)
                        .accepting(Cause.NOT_REPORTED)
                        .accepting(Cause.KEY_RANGE_HOLE)
                        .safe()
                && !safe();
    }

    public boolean has(Cause cause) {
        return problems.stream().anyMatch(problem -> problem.is(cause));
    }

    /** Returns this verdict without the problem of a cause that the user has accepted. */
    public OutageVerdict accepting(Cause cause) {
        List<Problem> others = problems.stream().filter(problem -> !problem.is(cause)).toList();
        return new OutageVerdict(
                stores, regions, affected, others, unconfirmed, drState, needsAsync, warnings);
    }

    /** Returns this verdict without the problems that a planned change to async removes. */
    public OutageVerdict allowingAsync() {
        OutageVerdict rest = this;
        for (Cause cause : Cause.NEEDING_ASYNC) {
            rest = rest.accepting(cause);
        }
        return rest;
    }

    /**
     * Adds what only the status ports of TiFlash can tell. Call this on a verdict that has no
     * {@link Cause#LAST_TIFLASH_REPLICA}.
     *
     * @param without the verdict for the same stores if the {@code starting} ones do not count
     * @param starting why each store is not known to take queries, by id
     */
    public OutageVerdict withStartingTiflash(OutageVerdict without, Map<Long, String> starting) {
        List<Problem> all = new ArrayList<>(problems);
        for (Problem lost : without.problems) {
            if (lost.is(Cause.LAST_TIFLASH_REPLICA)) {
                String message =
                        Cause.TIFLASH_STARTING.message(lost.count(), "")
                                + ": "
                                + String.join("; ", starting.values());
                all.add(
                        new Problem(
                                Cause.TIFLASH_STARTING.word(),
                                message,
                                lost.count(),
                                List.copyOf(starting.keySet()),
                                lost.examples().stream()
                                        .map(one -> starting(one, starting.keySet()))
                                        .toList()));
            }
        }
        return new OutageVerdict(
                stores, regions, affected, all, unconfirmed, drState, needsAsync, warnings);
    }

    /** Corrects the state of stores that the check was told to treat as if in maintenance. */
    private static Example starting(Example example, Set<Long> ids) {
        String detail = example.detail();
        for (long id : ids) {
            String store = Long.toUnsignedString(id);
            detail = detail.replaceFirst("\\b" + store + " in maintenance", store + " starting");
        }
        return new Example(example.region(), detail);
    }

    /** Returns this verdict with another problem. */
    public OutageVerdict withProblem(Problem problem) {
        List<Problem> all = new ArrayList<>(problems);
        all.add(problem);
        return new OutageVerdict(
                stores, regions, affected, all, unconfirmed, drState, needsAsync, warnings);
    }

    /** Returns this verdict with another warning. */
    public OutageVerdict withWarning(String text) {
        List<String> all = new ArrayList<>(warnings);
        all.add(text);
        return new OutageVerdict(
                stores, regions, affected, problems, unconfirmed, drState, needsAsync, all);
    }

    /** Returns this verdict after all unconfirmed stores have sent a heartbeat. */
    public OutageVerdict confirmed() {
        return new OutageVerdict(
                stores, regions, affected, problems, List.of(), drState, needsAsync, warnings);
    }

    /** Returns the messages of all problems on one line. */
    public String reasons() {
        return problems.stream().map(Problem::message).collect(Collectors.joining("; "));
    }

    /** Formats store ids, such as {@code store 3} or {@code stores 1, 2}. */
    public static String storeNames(Collection<Long> ids) {
        int more = ids.size() - NAMED_STORES_MAX;
        return (ids.size() == 1 ? "store " : "stores ")
                + ids.stream()
                        .limit(NAMED_STORES_MAX)
                        .map(Long::toUnsignedString)
                        .collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + " more" : "");
    }
}
