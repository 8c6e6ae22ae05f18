package org.pdtoolkit.schedule.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Rates layouts by trying every assignment of stores to replicas. It shares no code and no type
 * with the scheduler.
 *
 * @param labels the labels of each store
 */
public record LayoutOracle(Map<Long, Map<String, String>> labels, List<Need> needs) {
    public static final List<String> LOCATION = List.of("zone", "rack", "host");

    /**
     * A placement rule.
     *
     * @param key the label of its constraint; empty for none
     * @param level its isolation level; empty for none
     */
    public record Need(String role, int count, String key, List<String> values, String level) {
        boolean learner() {
            return role.equals("learner");
        }
    }

    /** The stores of a region, each with whether its peer is a learner, and the leader's store. */
    public record Layout(Map<Long, Boolean> learners, long leader) {
        public Layout ledBy(long store) {
            return new Layout(learners, store);
        }

        public Layout without(Set<Long> stores) {
            Map<Long, Boolean> rest = new TreeMap<>(learners);
            rest.keySet().removeAll(stores);
            return new Layout(rest, leader);
        }
    }

    /** Returns the missing voters and learners, wrong roles, leader's faults and extra peers. */
    public int[] distance(Layout layout) {
        return best(layout, new ArrayList<>(layout.learners().keySet()), emptyAssignment(), 0);
    }

    /** Counts the voters in any location, up to the number that the rules ask for. */
    long voters(Layout layout) {
        return Math.min(
                layout.learners().values().stream().filter(learner -> !learner).count(),
                needs.stream().filter(need -> !need.learner()).mapToInt(Need::count).sum());
    }

    boolean valid(Layout layout) {
        return Arrays.stream(distance(layout)).allMatch(faults -> faults == 0);
    }

    private List<List<Long>> emptyAssignment() {
        return needs.stream().<List<Long>>map(need -> new ArrayList<>()).toList();
    }

    private int[] best(Layout layout, List<Long> stores, List<List<Long>> given, int next) {
        if (next == stores.size()) {
            return rate(layout, given);
        }
        int[] best = best(layout, stores, given, next + 1);
        for (int i = 0; i < needs.size(); i++) {
            if (accepts(needs.get(i), given.get(i), stores.get(next))) {
                given.get(i).add(stores.get(next));
                int[] other = best(layout, stores, given, next + 1);
                best = Arrays.compare(other, best) < 0 ? other : best;
                given.get(i).remove(stores.get(next));
            }
        }
        return best;
    }

    private int[] rate(Layout layout, List<List<Long>> given) {
        int[] faults = {0, 0, 0, 0, layout.learners().size()};
        String led = "none";
        for (int i = 0; i < needs.size(); i++) {
            Need need = needs.get(i);
            faults[need.learner() ? 1 : 0] += need.count() - given.get(i).size();
            for (long store : given.get(i)) {
                faults[2] += layout.learners().get(store) == need.learner() ? 0 : 1;
                faults[4]--;
                led = store == layout.leader() ? need.role() : led;
            }
        }
        if (!led.equals("leader")) {
            faults[3] = (led.equals("voter") ? 0 : 1) + (pinsLeader() ? 1 : 0);
        }
        return faults;
    }

    private boolean pinsLeader() {
        return needs.stream().anyMatch(need -> need.role().equals("leader"));
    }

    private boolean accepts(Need need, List<Long> given, long store) {
        Map<String, String> own = labels.get(store);
        if (given.size() == need.count()
                || own.containsKey("engine") != need.key().equals("engine")
                || (!need.key().isEmpty() && !need.values().contains(own.get(need.key())))) {
            return false;
        }
        List<String> levels = LOCATION.subList(0, LOCATION.indexOf(need.level()) + 1);
        return levels.isEmpty()
                || given.stream()
                        .map(labels::get)
                        .noneMatch(other ->
                                levels.stream().allMatch(l -> own.get(l).equals(other.get(l))));
    }

    /**
     * Returns the first valid layout on the given stores, or null if there is none.
     *
     * @param evicted a store that must not have the leader, or 0
     */
    public Layout anyValid(List<Long> stores, long evicted) {
        return complete(stores, emptyAssignment(), 0, 0, evicted);
    }

    private Layout complete(
            List<Long> stores, List<List<Long>> given, int rule, int from, long evicted) {
        if (rule == needs.size()) {
            return layoutOf(given, evicted);
        }
        List<Long> own = given.get(rule);
        if (own.size() == needs.get(rule).count()) {
            return complete(stores, given, rule + 1, 0, evicted);
        }
        for (int i = from; i < stores.size(); i++) {
            Long store = stores.get(i);
            if (given.stream().noneMatch(taken -> taken.contains(store))
                    && accepts(needs.get(rule), own, store)) {
                own.add(store);
                Layout found = complete(stores, given, rule, i + 1, evicted);
                own.remove(store);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    private Layout layoutOf(List<List<Long>> given, long evicted) {
        Map<Long, Boolean> learners = new TreeMap<>();
        long leader = 0;
        for (int i = 0; i < needs.size(); i++) {
            boolean leads = needs.get(i).role().equals(pinsLeader() ? "leader" : "voter");
            for (long store : given.get(i)) {
                learners.put(store, needs.get(i).learner());
                leader = leads && store != evicted ? store : leader;
            }
        }
        return leader == 0 ? null : new Layout(learners, leader);
    }
}
