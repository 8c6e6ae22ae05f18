package org.pdtoolkit.schedule.outage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/** Finds the stores, hosts and label values whose loss would make regions unavailable. */
public final class ToleranceCheck extends RegionSink {
    /** The largest number of simultaneous failures that is tried. */
    private static final int FAILURES_MAX = 2;

    /** The counters of one failure domain. */
    private static final class Domain {
        private long regions;
        private long misplaced;

        /** The number of the last region that was counted, so that each region counts once. */
        private long countedAt;
    }

    private final ClusterFacts facts;
    private final List<Level> levels = new ArrayList<>();
    private long checked;
    private long unavailable;
    private long unreported;
    private long holes;

    /**
     * Starts a check.
     *
     * @param locationLabels the setting {@code location-labels}, which may be empty
     */
    public ToleranceCheck(ClusterFacts facts, List<String> locationLabels) {
        this.facts = facts;
        FailureDomains.of(facts.stores(), locationLabels).forEach(d -> levels.add(new Level(d)));
    }

    /** Returns the result. Call this after the last region. */
    public FaultTolerance result() {
        long regions = finish();
        return new FaultTolerance(
                regions,
                unavailable,
                unreported,
                holes,
                levels.stream().map(Level::result).toList());
    }

    @Override
    void onHole(KeySpan hole) {
        holes++;
    }

    @Override
    void onRegion(Region region, boolean reported) {
        List<Configuration> all = facts.configurations(region);
        Configuration current = all.get(0);
        if (current.size() > 0 && current.unavailable()) {
            unavailable++;
        } else if (!reported || current.size() == 0 || facts.hasUnknownOperator(region)) {
            unreported++;
        } else {
            checked++;
            for (Level level : levels) {
                for (Configuration peers : all) {
                    level.add(peers, peers == current);
                }
            }
        }
    }

    private final class Level {
        private final FailureDomains domains;
        private final Map<String, Domain> byName = new TreeMap<>();
        private final Map<Long, Domain> byStore = new HashMap<>();
        private int survives = FAILURES_MAX;

        Level(FailureDomains domains) {
            this.domains = domains;
            for (Map.Entry<Long, String> store : domains.names().entrySet()) {
                Domain domain = byName.computeIfAbsent(store.getValue(), name -> new Domain());
                byStore.put(store.getKey(), domain);
            }
        }

        void add(Configuration peers, boolean current) {
            Domain[] of = new Domain[peers.size()];
            for (int i = 0; i < of.length; i++) {
                of[i] = peers.votes(i) ? byStore.get(peers.store(i).id()) : null;
            }
            for (int first = 0; first < of.length; first++) {
                Domain lost = of[first];
                if (lost == null || lost.countedAt == checked) {
                    continue;
                }
                if (!peers.survives(i -> of[i] == lost)) {
                    survives = 0;
                    lost.countedAt = checked;
                    lost.regions++;
                    lost.misplaced += current && misplaced(peers, of, first) ? 1 : 0;
                }
                for (int second = first + 1; survives > 1 && second < of.length; second++) {
                    Domain also = of[second];
                    if (also != null && !peers.survives(i -> of[i] == lost || of[i] == also)) {
                        survives = 1;
                    }
                }
            }
        }

        /** Returns whether a healthy region would survive the loss of a peer but not its domain. */
        private boolean misplaced(Configuration peers, Domain[] of, int peer) {
            return peers.survivesIfHealthy(i -> i == peer)
                    && !peers.survivesIfHealthy(i -> of[i] == of[peer]);
        }

        FaultTolerance.Level result() {
            List<FaultTolerance.Risk> risks = new ArrayList<>();
            byName.forEach(
                    (name, domain) -> {
                        if (domain.regions > 0) {
                            risks.add(
                                    new FaultTolerance.Risk(
                                            name, domain.regions, domain.misplaced));
                        }
                    });
            risks.sort(Comparator.comparingLong(FaultTolerance.Risk::regions).reversed());
            boolean known = checked > 0 && unavailable == 0 && domains.unlabeled().isEmpty();
            return new FaultTolerance.Level(
                    domains.level(),
                    byName.size(),
                    known && unreported + holes == 0 ? survives : 0,
                    risks,
                    domains.unlabeled());
        }
    }
}
