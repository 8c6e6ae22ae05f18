package org.pdtoolkit.ctl.command.live;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.ctl.model.ClusterState;
import org.pdtoolkit.ctl.model.OperatorText;

/** Describes the differences between two cluster snapshots as events. */
final class ClusterChanges {
    private ClusterChanges() {}

    static List<Event> between(ClusterState before, ClusterState now) {
        List<Event> changes = new ArrayList<>();
        String led = before.members().leader();
        String leads = now.members().leader();
        if (!leads.equals(led)) {
            changes.add(
                    leads.isEmpty()
                            ? Event.of("leader", led, led + " is no longer the PD leader")
                            : Event.of("leader", leads, leads + " is now the PD leader"));
        }
        compare(changes, "member", members(before), members(now));
        compare(changes, "store", stores(before), stores(now));
        if (before.regions() != now.regions()) {
            changes.add(
                    Event.of(
                            "regions",
                            "",
                            "region count changed from "
                                    + before.regions()
                                    + " to "
                                    + now.regions()));
        }
        Set<String> known = new HashSet<>();
        before.operators().forEach(text -> known.add(OperatorText.of(text).brief()));
        for (String text : now.operators()) {
            if (!known.contains(OperatorText.of(text).brief())) {
                changes.add(Event.ofOperator(text, "started"));
            }
        }
        return changes;
    }

    private static void compare(
            List<Event> changes, String kind, Map<String, String> old, Map<String, String> now) {
        now.forEach((name, state) -> {
            String last = old.get(name);
            if (last == null) {
                // PD shows a new store as Down until its first heartbeat, so do not report
                // it as down.
                boolean silent = state.equals("Down");
                String how = silent ? "has not sent a heartbeat yet" : "is " + state;
                changes.add(change(kind, name, "has joined and " + how));
            } else if (!state.equals(last)) {
                changes.add(change(kind, name, "is " + state));
            }
        });
        for (String name : old.keySet()) {
            if (!now.containsKey(name)) {
                changes.add(change(kind, name, "was removed"));
            }
        }
    }

    private static Event change(String kind, String name, String what) {
        return Event.of(kind, name, kind + " " + name + " " + what);
    }

    private static Map<String, String> members(ClusterState state) {
        Map<String, String> members = new LinkedHashMap<>();
        for (String name : state.members().names()) {
            members.put(name, state.unhealthy().contains(name) ? "UNHEALTHY" : "healthy");
        }
        return members;
    }

    private static Map<String, String> stores(ClusterState state) {
        Map<String, String> stores = new LinkedHashMap<>();
        state.stores().forEach(store -> stores.put(store.id(), store.state()));
        return stores;
    }

    /** Returns the summary of the current state that {@code events --follow} prints first. */
    static List<Event> initialSummary(ClusterState now) {
        List<Event> lines = new ArrayList<>();
        lines.add(Event.of("summary", "", "members: " + tally(members(now).values())));
        if (now.stores().isEmpty()) {
            lines.add(Event.of("summary", "", "no store has joined yet"));
            return lines;
        }
        lines.add(
                Event.of(
                        "summary",
                        "",
                        "stores: " + tally(stores(now).values()) + "; regions: " + now.regions()));
        now.operators().forEach(text -> lines.add(Event.ofOperator(text, "is running")));
        return lines;
    }

    /** Formats the count of each state, as in "3 Up, 1 Down". */
    private static String tally(Iterable<String> states) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        states.forEach(state -> counts.merge(state, 1, Integer::sum));
        List<String> parts = new ArrayList<>();
        counts.forEach((state, count) -> parts.add(count + " " + state));
        return String.join(", ", parts);
    }
}
