package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.operator.Hazards;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorBuilder;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LayoutJudge;
import org.pdtoolkit.schedule.rule.LayoutJudge.Standing;
import org.pdtoolkit.schedule.rule.LayoutJudge.Verdict;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.Violations;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/**
 * Repairs what {@link RuleRepair} cannot, because that keeps to one matching of peers to rules.
 *
 * <p>The sets of stores that a matching can use form a matroid. So if a valid layout exists, one
 * more store always brings the region closer to it, and no peer is moved only to make room.
 */
final class LayoutRepair {
    /**
     * A place for one more peer.
     *
     * @param others the stores of the rule's peers that stay
     */
    record Vacancy(Rule rule, List<Store> others) {}

    private final Cluster cluster;
    private final Region region;
    private final List<Rule> rules;
    private final LayoutJudge judge;
    private final RuleChecker checker;
    private final DiagnosisListener trail;

    /** Creates a search. The checker may be null if only {@link #vacancies} is called. */
    LayoutRepair(Cluster cluster, Region region, RuleChecker checker, DiagnosisListener trail) {
        this.checker = checker;
        this.trail = trail;
        this.cluster = cluster;
        this.region = region;
        rules = Replicas.rules(cluster, region);
        judge = new LayoutJudge(cluster.stores(), rules, this::standing);
    }

    private Standing standing(Peer peer) {
        if (region.peerOn(peer.storeId()) == null) {
            return Standing.POSSIBLE;
        }
        return MissingPeer.isDue(cluster, region, peer) ? Standing.FAILING : Standing.SOUND;
    }

    /** Returns the places that free stores fill in the best layout that the region can reach. */
    List<Vacancy> vacancies() {
        if (judge.judge(region).violations().wanted() == 0 || awaitsRegistration()) {
            return List.of();
        }
        List<Peer> possible = new ArrayList<>(region.peers());
        // Stores that no rule tells apart are interchangeable, so the search needs only a few of
        // each.
        int wanted = rules.stream().mapToInt(Rule::count).sum();
        Map<List<?>, Integer> alike = new HashMap<>();
        for (Store store : cluster.stores().all()) {
            if (region.peerOn(store.id()) == null
                    && StorePicker.stateReason(cluster, store) == null
                    && alike.merge(judge.kindOf(store), 1, Integer::sum) <= wanted) {
                possible.add(Peer.voter(0, store.id()));
            }
        }
        Verdict best = judge.judge(possible, region.leaderStoreId());
        List<Vacancy> vacancies = new ArrayList<>();
        for (int i = 0; i < rules.size(); i++) {
            List<Store> staying =
                    storesOf(best.served().get(i), peer -> standing(peer) != Standing.POSSIBLE);
            for (int n = staying.size(); n < best.served().get(i).size(); n++) {
                vacancies.add(new Vacancy(rules.get(i), staying));
            }
        }
        return vacancies;
    }

    private List<Store> storesOf(List<Peer> peers, Predicate<Peer> which) {
        return peers.stream().filter(which).map(Peer::storeId).map(cluster.stores()::get).toList();
    }

    /** The labels of an unregistered store are unknown, so its peer may serve any rule. */
    private boolean awaitsRegistration() {
        return region.peers().stream()
                .anyMatch(peer -> Replicas.awaitsRegistration(cluster, region, peer));
    }

    /** Returns a safe operator that brings the region closer to its rules, or null. */
    Operator repair() {
        if (awaitsRegistration()) {
            return null;
        }

        List<Vacancy> vacancies = vacancies();
        Operator operator = first(vacancies, this::fill);
        if (operator != null) {
            return operator;
        }
        Verdict now = judge.judge(region);
        for (int i = 0; operator == null && i < rules.size(); i++) {
            boolean learners = rules.get(i).role() == Rule.Role.LEARNER;
            operator =
                    first(
                            now.served().get(i),
                            peer -> peer.isLearner() == learners ? null : changeRole(peer));
        }
        if (operator == null) {
            operator = first(now.unused(), peer -> remove(peer, now));
        }
        if (operator == null && vacancies.isEmpty()) {
            operator = first(region.peers(), this::removeLostVoter);
        }
        return operator != null || !vacancies.isEmpty()
                ? operator
                : first(heldByVoters(now), this::fill);
    }

    /** Returns the places of learners that voters hold, which the region cannot do without. */
    private List<Vacancy> heldByVoters(Verdict now) {
        List<Vacancy> held = new ArrayList<>();
        for (int i = 0; i < rules.size(); i++) {
            List<Peer> peers = now.served().get(i);
            if (rules.get(i).role() == Rule.Role.LEARNER
                    && peers.stream().anyMatch(peer -> !peer.isLearner() && surplus(peer) <= 0)) {
                held.add(new Vacancy(rules.get(i), storesOf(peers, Peer::isLearner)));
            }
        }
        return held;
    }

    private <T> Operator first(List<T> choices, Function<T, Operator> create) {
        for (T choice : choices) {
            try {
                Operator operator = ReplicaAction.apply(cluster, region, create.apply(choice));
                if (operator == null) {
                    continue;
                }
                if (operator.layoutChange().improves()
                        && Hazards.ofOperator(cluster, region, operator) == null) {
                    return operator;
                }
                checker.postpone();
            } catch (OperatorRefused e) {
                checker.onRefused(region, e, trail);
            }
        }
        return null;
    }

    private Operator fill(Vacancy vacancy) {
        StorePicker.Pick pick =
                checker.picker(region, vacancy.rule(), false, trail).toAdd(vacancy.others());
        if (pick.store() == null) {
            checker.noStore(region, pick);
            return null;
        }
        Peer added = new Peer(0, pick.store().id(), vacancy.rule().role().peerRole(), false);
        Peer old = displacedBy(added);
        if (old != null && !checker.mayRemove(region, old, trail)) {
            return null;
        }
        Operator replacement = old == null ? null : replace(old, added);
        return replacement != null
                ? replacement
                : build(builder("add-rule-peer").add(added), Priority.HIGH);
    }

    /**
     * Returns null if the old peer must stay until roles have changed, as the only possible leader.
     */
    private Operator replace(Peer old, Peer added) {
        try {
            // A working peer in a crowded location is less urgent than a missing one.
            return build(
                    builder("replace-rule-misplaced-peer").remove(old.storeId()).add(added),
                    standing(old) == Standing.FAILING ? Priority.HIGH : Priority.MEDIUM);
        } catch (OperatorRefused e) {
            return null;
        }
    }

    /** Returns a peer in the new one's role that the region no longer needs with it, or null. */
    private Peer displacedBy(Peer added) {
        List<Peer> peers = new ArrayList<>(region.peers());
        peers.add(added);
        return judge.judge(peers, region.leaderStoreId()).unused().stream()
                .filter(peer -> !peer.equals(added) && peer.isLearner() == added.isLearner())
                .filter(peer -> surplus(peer) >= 0)
                .min(Comparator.comparing(this::standing))
                .orElse(null);
    }

    /** Returns how many more peers in this one's role the region has than its rules ask for. */
    private long surplus(Peer like) {
        return region.peers().stream().filter(peer -> peer.isLearner() == like.isLearner()).count()
                - rules.stream()
                        .filter(rule -> (rule.role() == Rule.Role.LEARNER) == like.isLearner())
                        .mapToLong(Rule::count)
                        .sum();
    }

    private Operator changeRole(Peer peer) {
        if (peer.isLearner()) {
            return builder("fix-peer-role").promote(peer.storeId()).build();
        }
        return surplus(peer) > 0
                ? builder("fix-demote-voter").demote(peer.storeId()).build()
                : null;
    }

    /** Removes a surplus peer if it is leaving, or if the region has all that it needs. */
    private Operator remove(Peer peer, Verdict now) {
        Violations live = Replicas.judge(cluster, region).judge(region).violations();
        boolean needless = now.violations().roles() == 0 && live.wanted() == 0;
        Store store = cluster.stores().get(peer.storeId());
        boolean leaving = store != null && !store.up() && live.missingVoters() == 0;
        return surplus(peer) > 0
                        && (needless || leaving)
                        && !Replicas.keptAfterRecovery(cluster, region, peer)
                ? builder("remove-orphan-peer").remove(peer.storeId()).build()
                : null;
    }

    /** A surplus voter that is lost only raises the quorum, even in a location that is needed. */
    private Operator removeLostVoter(Peer peer) {
        boolean lost =
                !peer.isLearner()
                        && Replicas.lost(cluster, region, peer)
                        && standing(peer) == Standing.FAILING;
        return lost && surplus(peer) > 0
                ? builder("remove-unhealthy-orphan-peer").remove(peer.storeId()).build()
                : null;
    }

    private OperatorBuilder builder(String description) {
        return OperatorBuilder.of(cluster, region, description);
    }

    private static Operator build(OperatorBuilder builder, Priority priority) {
        return builder.kinds(OperatorKind.REPLICA).priority(priority).build();
    }
}
