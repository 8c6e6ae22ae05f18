package org.pdtoolkit.schedule.rule;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreTable;

/**
 * Decides how far a layout is from its placement rules, under the best matching of peers to rules.
 * It reads only the stores' labels, and changes nothing.
 *
 * <p>A matching gives each rule at most its count of peers, all within its label constraints and in
 * different locations at its isolation level. The best one is a minimum-cost flow from the rules
 * through their locations to the peers, so the result is exact for any number of rules.
 *
 * @param standings rates each peer
 */
public record LayoutJudge(StoreTable stores, List<Rule> rules, Function<Peer, Standing> standings) {
    /** How much a matching wants to use a peer, the least first. */
    public enum Standing {
        /** The peer is down, and serves no rule. */
        GONE,
        /** The peer is about to go or lags behind, and serves only in its present role. */
        FAILING,
        /** The peer does not exist yet, and can get any role. */
        POSSIBLE,
        SOUND
    }

    /**
     * The best matching of a layout.
     *
     * @param served the peers of each rule, in rule order
     * @param unused the peers that serve no rule
     */
    public record Verdict(Violations violations, List<List<Peer>> served, List<Peer> unused) {}

    // Each gain outweighs the lesser gains of 2,000 peers.
    private static final long ROLE_GAIN = 4;
    private static final long STANDING_GAIN = ROLE_GAIN << 12;
    private static final long LEARNER_GAIN = STANDING_GAIN << 13;
    private static final long VOTER_GAIN = LEARNER_GAIN << 12;

    /** Returns a judge for which all peers are sound. */
    public static LayoutJudge of(StoreTable stores, List<Rule> rules) {
        return new LayoutJudge(stores, rules, peer -> Standing.SOUND);
    }

    /** Returns whether a region breaks a rule if all its peers are sound. Surplus peers do not. */
    public static boolean breaks(StoreTable stores, List<Rule> rules, Region region) {
        if (fillsInOrder(stores, rules, region)) {
            return false;
        }
        LayoutJudge judge = of(stores, rules);
        Violations found = judge.judge(region).violations();
        return found.wanted() + found.roles() > 0 || (found.leader() > 0 && judge.placesLeader());
    }

    /**
     * Returns whether each rule is filled by the first peers that suit it, and none places the
     * leader. That proves most regions valid at a fraction of the cost of a search.
     */
    private static boolean fillsInOrder(StoreTable stores, List<Rule> rules, Region region) {
        boolean[] used = new boolean[region.peerCount()];
        for (Rule rule : rules) {
            if (rule.role() != Rule.Role.VOTER && rule.role() != Rule.Role.LEARNER) {
                return false;
            }
            Set<List<String>> locations = rule.isolates() ? new HashSet<>() : null;
            int missing = rule.count();
            for (int i = 0; i < used.length && missing > 0; i++) {
                Store store = stores.get(region.storeId(i));
                if (!used[i]
                        && region.role(i) == rule.role().peerRole()
                        && rule.allows(store)
                        && (locations == null || locations.add(Isolation.location(rule, store)))) {
                    used[i] = true;
                    missing--;
                }
            }
            if (missing > 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns a value that is equal for two stores if every matching treats them alike. */
    public List<?> kindOf(Store store) {
        List<Object> kind = new ArrayList<>(rules.size());
        for (Rule rule : rules) {
            kind.add(
                    rule.allows(store) && rule.isolates()
                            ? Isolation.location(rule, store)
                            : rule.allows(store));
        }
        return kind;
    }

    public Verdict judge(Region region) {
        return judge(region.peers(), region.hasLeader() ? region.leaderStoreId() : 0);
    }

    /**
     * Judges a layout. A peer in the joint state has the role that it is about to get.
     *
     * @param leader the leader's store, or 0 to leave the leader out of the verdict
     */
    public Verdict judge(Collection<Peer> layout, long leader) {
        List<Peer> peers = List.copyOf(layout);
        Standing[] rated = new Standing[peers.size()];
        Arrays.setAll(rated, i -> standings.apply(peers.get(i)));
        int[] ruleOf = match(peers, rated, leader);
        List<List<Peer>> served = new ArrayList<>(rules.size());
        rules.forEach(rule -> served.add(new ArrayList<>()));
        List<Peer> unused = new ArrayList<>(0);
        int failing = 0;
        int roles = 0;
        Rule leaderRule = null;
        for (int i = 0; i < ruleOf.length; i++) {
            Peer peer = peers.get(i);
            if (ruleOf[i] < 0) {
                unused.add(peer);
            } else {
                Rule rule = rules.get(ruleOf[i]);
                served.get(ruleOf[i]).add(peer);
                failing += rated[i] == Standing.FAILING ? 1 : 0;
                roles += hasRole(rule, peer, rated[i]) ? 0 : 1;
                leaderRule = peer.storeId() == leader ? rule : leaderRule;
            }
        }
        int[] missing = new int[2];
        for (int i = 0; i < rules.size(); i++) {
            missing[forLearners(rules.get(i)) ? 1 : 0] +=
                    rules.get(i).count() - served.get(i).size();
        }
        int misplaced = leader == 0 ? 0 : leaderViolations(leaderRule);
        return new Verdict(
                new Violations(missing[0], missing[1], failing, roles, misplaced, unused.size()),
                served,
                unused);
    }

    /** Returns each peer's rule, as an index, or -1. */
    private int[] match(List<Peer> peers, Standing[] rated, long leader) {
        MinCostFlow flow = new MinCostFlow();
        int[] nodes = new int[peers.size()];
        Arrays.setAll(nodes, i -> flow.addNode());
        int[] edges = new int[rules.size() * peers.size()];
        Arrays.fill(edges, -1);
        for (int r = 0; r < rules.size(); r++) {
            Rule rule = rules.get(r);
            int node = flow.addNode();
            long gain = forLearners(rule) ? LEARNER_GAIN : VOTER_GAIN;
            flow.addEdge(MinCostFlow.SOURCE, node, rule.count(), -gain);
            Map<List<String>, Integer> locations = rule.isolates() ? new HashMap<>() : null;
            for (int i = 0; i < peers.size(); i++) {
                Peer peer = peers.get(i);
                Store store = stores.get(peer.storeId());
                if (rule.allows(store) && mayServe(rule, peer, rated[i])) {
                    int from =
                            locations == null
                                    ? node
                                    : locations.computeIfAbsent(
                                            Isolation.location(rule, store),
                                            location -> addLocation(flow, node));
                    long cost = hasRole(rule, peer, rated[i]) ? -ROLE_GAIN : 0;
                    if (peer.storeId() == leader) {
                        cost += leaderViolations(rule) - leaderViolations(null);
                    }
                    edges[r * peers.size() + i] = flow.addEdge(from, nodes[i], 1, cost);
                }
            }
        }
        for (int i = 0; i < nodes.length; i++) {
            flow.addEdge(nodes[i], MinCostFlow.SINK, 1, -STANDING_GAIN * rank(rated[i]));
        }
        flow.solve();
        int[] ruleOf = new int[peers.size()];
        Arrays.fill(ruleOf, -1);
        for (int i = 0; i < edges.length; i++) {
            if (edges[i] >= 0 && flow.carries(edges[i])) {
                ruleOf[i % peers.size()] = i / peers.size();
            }
        }
        return ruleOf;
    }

    private static int addLocation(MinCostFlow flow, int rule) {
        int node = flow.addNode();
        flow.addEdge(rule, node, 1, 0);
        return node;
    }

    private static int rank(Standing standing) {
        return switch (standing) {
            case GONE, FAILING -> 0;
            case POSSIBLE -> 1;
            case SOUND -> 2;
        };
    }

    private static boolean forLearners(Rule rule) {
        return rule.role() == Rule.Role.LEARNER;
    }

    private static boolean mayServe(Rule rule, Peer peer, Standing standing) {
        return standing != Standing.GONE
                && (standing != Standing.FAILING || hasRole(rule, peer, standing));
    }

    private static boolean hasRole(Rule rule, Peer peer, Standing standing) {
        boolean learner = peer.isLearner() || peer.role() == PeerRole.DEMOTING_VOTER;
        return standing == Standing.POSSIBLE || learner == forLearners(rule);
    }

    /** Returns {@link Violations#leader} if the leader serves this rule, or none for null. */
    int leaderViolations(Rule rule) {
        int violations = rule != null && rule.role().mayLead() && !rule.witness() ? 0 : 1;
        for (Rule other : rules) {
            if (other.role() == Rule.Role.LEADER) {
                return rule != null && rule.role() == Rule.Role.LEADER ? 0 : violations + 1;
            }
        }
        return violations;
    }

    /** Returns whether the rules can prefer one voter to another as the leader. */
    public boolean placesLeader() {
        for (Rule rule : rules) {
            if (rule.role() == Rule.Role.LEADER || rule.role() == Rule.Role.FOLLOWER) {
                return true;
            }
        }
        return false;
    }

    /** Returns those of the candidate stores on which the rules like the leader best. */
    public List<Long> bestLeaders(Collection<Peer> layout, List<Long> candidates) {
        List<Long> best = new ArrayList<>();
        int fewest = Integer.MAX_VALUE;
        for (long store : candidates) {
            int violations = judge(layout, store).violations().leader();
            if (violations < fewest) {
                best.clear();
                fewest = violations;
            }
            if (violations == fewest) {
                best.add(store);
            }
        }
        return best;
    }
}
