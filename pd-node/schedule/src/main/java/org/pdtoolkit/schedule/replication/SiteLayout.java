package org.pdtoolkit.schedule.replication;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.StoreInfo;

/** Checks that the stores and rules fit the settings of dr-auto-sync. */
public final class SiteLayout {
    private SiteLayout() {}

    /** Returns one line for each problem. In majority mode, checks only the labels that are set. */
    public static List<String> problems(
            SiteReplication mode, Collection<StoreInfo> all, Collection<Rule> rules) {
        DrZones zones = mode.zones();
        List<StoreInfo> stores =
                all.stream()
                        .filter(store -> !store.tiflash() && store.state() != NodeState.REMOVED)
                        .toList();
        List<String> problems = new ArrayList<>();
        if (mode.enabled()
                && (List.of(zones.label(), zones.primary(), zones.dr()).contains("")
                        || zones.primary().equals(zones.dr()))) {
            problems.add(
                    "dr-auto-sync needs label-key, and two different values for primary and dr");
        }
        if (zones.label().isEmpty()) {
            return problems;
        }
        Set<String> values = new TreeSet<>(stores.stream().map(mode::site).toList());
        if (values.remove("")) {
            problems.add(
                    "the label %s of dr-auto-sync is missing on store %s"
                            .formatted(
                                    zones.label(),
                                    stores.stream()
                                            .filter(store -> mode.site(store).isEmpty())
                                            .map(store -> Long.toUnsignedString(store.id()))
                                            .collect(Collectors.joining(", "))));
        }
        for (String site : List.of(zones.primary(), zones.dr())) {
            if (!site.isEmpty() && !values.isEmpty() && !values.contains(site)) {
                problems.add(
                        "no store has the label %s of dr-auto-sync; the values are %s"
                                .formatted(zones.name(site), String.join(", ", values)));
            }
        }
        return problems.isEmpty() && mode.enabled() ? ruleProblems(mode, stores, rules) : problems;
    }

    private static List<String> ruleProblems(
            SiteReplication mode, List<StoreInfo> stores, Collection<Rule> rules) {
        DrZones zones = mode.zones();
        long voters = 0;
        long primary = 0;
        long dr = 0;
        for (Rule rule : rules) {
            if (rule.role() != Rule.Role.LEARNER && rule.span().equals(KeySpan.ALL)) {
                List<String> sites =
                        stores.stream()
                                .filter(store -> store.state() != NodeState.REMOVING)
                                .filter(store ->
                                        LabelConstraint.allMatch(store, rule.constraints()))
                                .map(mode::site)
                                .toList();
                voters += rule.count();
                primary += guaranteed(rule, sites, zones.primary());
                dr += guaranteed(rule, sites, zones.dr());
            }
        }
        List<String> problems = new ArrayList<>();
        if (voters > 0 && dr == 0) {
            problems.add(
                    "no placement rule keeps a voter in "
                            + zones.name(zones.dr())
                            + ", which dr-auto-sync needs");
        }
        if (voters > 0 && 2 * primary <= voters) {
            problems.add(
                    "the placement rules do not keep a majority of the voters in "
                            + zones.name(zones.primary())
                            + ", so dr-auto-sync cannot continue there alone");
        }
        return problems;
    }

    /** Returns how many of a rule's voters must be in a site, given the sites of its stores. */
    private static int guaranteed(Rule rule, List<String> sites, String site) {
        int inside = Collections.frequency(sites, site);
        return Math.min(inside, Math.max(0, rule.count() - (sites.size() - inside)));
    }
}
