package org.pdtoolkit.ctl.command.table;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.ClusterState;
import org.pdtoolkit.ctl.model.HotLeaders;
import org.pdtoolkit.ctl.model.RegionStates;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.preview.RuleCheck;
import org.pdtoolkit.ctl.tidb.TableRanges;
import org.pdtoolkit.schedule.outage.RegionHealth;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Rule;

/** Where the regions of a table are, whether they meet their rules, and which need attention. */
final class TablePlacement {
    static final int EXAMPLES_MAX = 100;

    /** The numbers of leaders and peers on a store or in a zone. */
    record Share(long leaders, long peers) {
        Share plus(Share other) {
            return new Share(leaders + other.leaders, peers + other.peers);
        }
    }

    /** A region, and what is notable about it. */
    record Finding(Region region, String text) {}

    /** A region with the rate of its hot reads or writes. */
    record Hot(Region region, String kind, double rate) {}

    final SortedMap<Long, Share> stores = new TreeMap<>(Long::compareUnsigned);
    final List<Hot> hot = new ArrayList<>();

    /** The first location label, such as {@code zone}. */
    final String zoneLabel;

    private final StoreLiveness liveness;
    private final RegionStates states;
    private final RuleCheck rules;

    /** The first unhealthy regions in each state. */
    private final Map<RegionHealth.State, List<Finding>> examples =
            new EnumMap<>(RegionHealth.State.class);

    private final Set<Long> tiflash = new HashSet<>();
    long unhealthyCount;

    /** The number of regions without a quorum. */
    long unavailableCount;

    /** The number of regions whose health a new PD leader does not know yet. */
    long unreportedCount;

    /** The number of regions with a replica on a TiFlash store. */
    long tiflashRegions;

    private TablePlacement(PdClient client, TableRanges table) {
        states = RegionStates.read(client);
        liveness = states.stores();
        rules = new RuleCheck(client, liveness, table::overlaps);
        zoneLabel = rules.locationLabels().stream().findFirst().orElse("zone");
        for (StoreStatus store : liveness.stores().values()) {
            if (store.info().tiflash()) {
                tiflash.add(store.id());
            } else if (store.stays()) {
                stores.put(store.id(), new Share(0, 0));
            }
        }
    }

    static TablePlacement read(PdClient client, TableRanges table) {
        TablePlacement placement = new TablePlacement(client, table);
        Map<String, List<ClusterState.Hot>> hot =
                HotLeaders.all(client).stream()
                        .collect(Collectors.groupingBy(ClusterState.Hot::region));
        table.scan(
                client,
                region -> {
                    placement.add(region, table.firstPartIn(region.span()));
                    hot.getOrDefault(Long.toUnsignedString(region.id()), List.of())
                            .forEach(one ->
                                    placement.hot.add(new Hot(region, one.kind(), one.rate())));
                });
        placement.hot.sort(Comparator.comparingDouble(Hot::rate).reversed());
        return placement;
    }

    private void add(Region region, KeySpan part) {
        List<String> problems = new ArrayList<>();
        RegionHealth.State health = states.of(region).state();
        if (health == RegionHealth.State.NO_QUORUM) {
            unavailableCount++;
            problems.add("has no quorum");
        } else if (health == RegionHealth.State.NO_LEADER || region.leader() == null) {
            problems.add("has no known leader");
        }
        unreportedCount += health == RegionHealth.State.NOT_REPORTED ? 1 : 0;
        for (Peer peer : region.peers()) {
            boolean leads = region.leader() != null && region.leader().id() == peer.id();
            stores.merge(peer.storeId(), new Share(leads ? 1 : 0, 1), Share::plus);
            boolean gone = liveness.stopped(peer.storeId());
            if (gone || region.down(peer.id()) != null || region.isPending(peer.id())) {
                String state = gone || region.down(peer.id()) != null ? "down" : "pending";
                problems.add(
                        "has a "
                                + state
                                + " peer on store "
                                + Long.toUnsignedString(peer.storeId()));
            }
        }
        tiflashRegions +=
                region.peers().stream().anyMatch(peer -> tiflash.contains(peer.storeId())) ? 1 : 0;
        String misplaced = rules.add(region, part);
        if (!misplaced.isEmpty()) {
            problems.add(misplaced);
        }
        if (!problems.isEmpty()) {
            unhealthyCount++;
            List<Finding> similar = examples.computeIfAbsent(health, first -> new ArrayList<>());
            if (similar.size() < EXAMPLES_MAX) {
                similar.add(new Finding(region, String.join("; ", problems)));
            }
        }
    }

    /** Returns up to {@link #EXAMPLES_MAX} unhealthy regions, the worst first. */
    List<Finding> unhealthy() {
        return examples.values().stream().flatMap(List::stream).limit(EXAMPLES_MAX).toList();
    }

    Map<Rule, RuleCheck.Count> rules() {
        return rules.counts();
    }

    String address(long store) {
        return liveness.get(store) == null ? "" : liveness.get(store).address();
    }

    boolean isTiflash(long store) {
        return tiflash.contains(store);
    }

    String zone(long store) {
        return liveness.get(store) == null ? "" : liveness.get(store).info().label(zoneLabel);
    }

    /** Returns the shares of the TiKV stores by zone; empty if no store has the label. */
    SortedMap<String, Share> zones() {
        SortedMap<String, Share> zones = new TreeMap<>();
        stores.forEach((store, share) -> {
            if (!isTiflash(store)) {
                zones.merge(zone(store), share, Share::plus);
            }
        });
        return zones.keySet().equals(Set.of("")) ? new TreeMap<>() : zones;
    }
}
