package org.pdtoolkit.schedule.outage;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleOwner;

/** Finds the tables that have lost all TiFlash replicas of at least one region. */
public final class TiflashLosses {
    /** TiDB's rules by start key. They do not overlap, because each covers one table. */
    private final TreeMap<Bytes, Rule> rules = new TreeMap<>();

    private final Set<Long> live;
    private final List<Long> dead;
    private final Set<String> tables = new TreeSet<>();

    /**
     * Starts a check.
     *
     * @param stores the stores that hold TiFlash replicas, including the dead ones
     */
    public TiflashLosses(Collection<Rule> all, Collection<Long> stores, List<Long> dead) {
        this.dead = List.copyOf(dead);
        live = new HashSet<>(stores);
        dead.forEach(live::remove);
        for (Rule rule : all) {
            if (RuleOwner.tiflashTable(rule.key()).isPresent()) {
                rules.put(rule.span().start(), rule);
                if (live.isEmpty()) {
                    addTable(rule);
                }
            }
        }
    }

    /** Returns the stores whose regions must be passed to {@link #add}. */
    public List<Long> storesToScan() {
        return rules.isEmpty() || live.isEmpty() ? List.of() : dead;
    }

    public void add(Region region) {
        boolean available =
                region.peers().stream()
                        .anyMatch(peer ->
                                live.contains(peer.storeId())
                                        && region.down(peer.id()) == null
                                        && !region.isPending(peer.id()));
        if (available) {
            return;
        }
        Map.Entry<Bytes, Rule> before = rules.lowerEntry(region.startKey());
        if (before != null && before.getValue().span().contains(region.startKey())) {
            addTable(before.getValue());
        }
        for (Rule rule : rules.tailMap(region.startKey(), true).values()) {
            if (!region.span().contains(rule.span().start())) {
                break;
            }
            addTable(rule);
        }
    }

    private void addTable(Rule rule) {
        tables.add(RuleOwner.tiflashTable(rule.key()).orElseThrow());
    }

    /** Returns the ids of the tables and partitions. */
    public List<String> tables() {
        return List.copyOf(tables);
    }
}
