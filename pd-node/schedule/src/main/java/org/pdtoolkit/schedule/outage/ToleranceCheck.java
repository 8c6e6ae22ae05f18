package org.pdtoolkit.schedule.outage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;

/** Finds the stores, hosts and label values whose loss would make regions unavailable. */
public final class ToleranceCheck extends RegionSink {
    /** The largest number of simultaneous failures that is tried. */
    private static final int FAILURES_MAX = 2;

    /** The fewest voters that survive a failure. */
    private static final int SPREAD_VOTERS_MIN = 3;

    /** The counters of one failure domain. */
    private static final class Domain {
        private long regions;
        private long misplaced;

        /** The number of the last region that was counted, so that each region counts once. */
        private long countedAt;
    }

    private final ClusterFacts facts;
    private final List<Level> levels = new ArrayList<>();

    /** The domain of each store at each level. */
    private final Map<StoreHealth, Domain[]> domainsOfStore = new IdentityHashMap<>();

    /** The same by store id, for the stores whose vote counts in every region. */
    private final Map<Long, Domain[]> domainsOfVoter = new HashMap<>();

    private long checked;
    private long unavailable;
    private long unreported;
    private long holes;
    private int fewestSpreadVoters = Integer.MAX_VALUE;

    /**
     * Starts a check.
     *
     * @param locationLabels the setting {@code location-labels}, which may be empty
     */
    public ToleranceCheck(ClusterFacts facts, List<String> locationLabels) {
        this.facts = facts;
        FailureDomains.of(facts.stores(), locationLabels).forEach(d -> levels.add(new Level(d)));
        for (StoreHealth store : facts.stores()) {
            domainsOfStore.put(
                    store,
                    levels.stream()
                            .map(level -> level.byStore.get(store.id()))
                            .toArray(Domain[]::new));
            if (facts.alwaysVotes(store)) {
                domainsOfVoter.put(store.id(), domainsOfStore.get(store));
            }
        }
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
        if (reported && addIfSpread(region)) {
            return;
        }
        List<Configuration> all = facts.configurations(region);
        Configuration current = all.get(0);
        if (current.size() > 0 && current.unavailable()) {
            unavailable++;
        } else if (!reported || current.size() == 0 || facts.hasUnknownOperator(region)) {
            unreported++;
        } else {
            checked++;
            for (Configuration peers : all) {
                add(peers, peers == current);
            }
        }
    }

    /**
     * Counts a region of at least three healthy voters that share no domain, as nearly all are.
     * Only their number matters then, which makes the scan several times faster.
     */
    private boolean addIfSpread(Region region) {
        int voters = region.peerCount();
        if (voters < SPREAD_VOTERS_MIN || !region.healthy() || facts.hasOperator(region)) {
            return false;
        }
        Domain[][] byPeer = new Domain[voters][];
        for (int i = 0; i < voters; i++) {
            byPeer[i] = domainsOfVoter.get(region.storeId(i));
            if (byPeer[i] == null || region.role(i) != PeerRole.VOTER || region.isWitness(i)) {
                return false;
            }
            for (int other = 0; other < i; other++) {
                if (mayShareDomain(byPeer[i], byPeer[other])) {
                    return false;
                }
            }
        }
        checked++;
        fewestSpreadVoters = Math.min(fewestSpreadVoters, voters);
        return true;
    }

    private static boolean mayShareDomain(Domain[] one, Domain[] other) {
        for (int level = 0; level < one.length; level++) {
            if (one[level] == other[level] || one[level] == null || other[level] == null) {
                return true;
            }
        }
        return false;
    }

    private void add(Configuration peers, boolean current) {
        Domain[][] byPeer = new Domain[peers.size()][];
        for (int i = 0; i < byPeer.length; i++) {
            byPeer[i] = peers.votes(i) ? domainsOfStore.get(peers.store(i)) : null;
        }
        Domain[] of = new Domain[byPeer.length];
        for (int level = 0; level < levels.size(); level++) {
            for (int i = 0; i < of.length; i++) {
                of[i] = byPeer[i] == null ? null : byPeer[i][level];
            }
            levels.get(level).add(peers, of, current);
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

        /** Counts a region. {@code of} has the domain of each peer; null for a learner. */
        void add(Configuration peers, Domain[] of, boolean current) {
            for (int first = 0; first < of.length; first++) {
                Domain lost = of[first];
                if (lost == null || lost.countedAt == checked) {
                    continue;
                }
                if (!survives(peers, of, lost, lost)) {
                    survives = 0;
                    lost.countedAt = checked;
                    lost.regions++;
                    lost.misplaced += current && misplaced(peers, of, first) ? 1 : 0;
                }
                for (int second = first + 1; survives > 1 && second < of.length; second++) {
                    Domain also = of[second];
                    if (also != null && !survives(peers, of, lost, also)) {
                        survives = 1;
                    }
                }
            }
        }

        private static boolean survives(
                Configuration peers, Domain[] of, Domain one, Domain other) {
            if (!peers.onlyHealthyVoters()) {
                return peers.survives(i -> of[i] == one || of[i] == other);
            }
            // Counting is several times faster, which matters with millions of regions.
            int lost = 0;
            for (Domain domain : of) {
                lost += domain == one || domain == other ? 1 : 0;
            }
            return 2 * lost < of.length;
        }

        /** Returns whether a healthy region would survive the loss of a peer but not its domain. */
        private boolean misplaced(Configuration peers, Domain[] of, int peer) {
            return peers.survivesIfHealthy(i -> i == peer)
                    && !peers.survivesIfHealthy(i -> of[i] == of[peer]);
        }

        FaultTolerance.Level result() {
            List<FaultTolerance.Risk> risks = new ArrayList<>();
            byName.forEach((name, domain) -> {
                if (domain.regions > 0) {
                    risks.add(new FaultTolerance.Risk(name, domain.regions, domain.misplaced));
                }
            });
            risks.sort(Comparator.comparingLong(FaultTolerance.Risk::regions).reversed());
            boolean known = checked > 0 && unavailable == 0 && domains.unlabeled().isEmpty();
            return new FaultTolerance.Level(
                    domains.level(),
                    byName.size(),
                    known && unreported + holes == 0
                            ? Math.min(survives, (fewestSpreadVoters - 1) / 2)
                            : 0,
                    risks,
                    domains.unlabeled());
        }
    }
}
