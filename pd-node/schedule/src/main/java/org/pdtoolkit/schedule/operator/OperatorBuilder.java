package org.pdtoolkit.schedule.operator;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Priority;

/**
 * Builds an operator that changes a region's current peers into the wanted peers:
 *
 * <pre>{@code
 * Operator move = OperatorBuilder.of(cluster, region, "balance-region-scheduler")
 *         .remove(1).add(Peer.voter(0, 4)).kinds(Kind.REGION).build();
 * }</pre>
 *
 * <p>A peer with id 0 is assigned a new id. Every method may throw {@link OperatorRefused}. The
 * order of the steps matches PD's pkg/schedule/operator/builder.go.
 */
public final class OperatorBuilder {
    private final Cluster cluster;
    private final Region region;
    private final String description;
    private final List<Rule> rules;
    private final TreeMap<Long, Peer> wanted = new TreeMap<>(Long::compareUnsigned);
    private final Set<OperatorKind> kinds = EnumSet.noneOf(OperatorKind.class);
    private Map<Long, Rule.Role> roles = Map.of();
    private List<Long> leaders = List.of();
    private long leader;
    private Peer awaited;
    private Priority priority;
    private boolean forcedLeader;
    private boolean lightAdds;
    private boolean lightRemovals;

    private OperatorBuilder(Cluster cluster, Region region, String description, List<Rule> rules) {
        this.cluster = cluster;
        this.region = region;
        this.description = description;
        this.rules = rules;
        for (Peer peer : region.peers()) {
            wanted.put(peer.storeId(), peer);
        }
    }

    /**
     * Creates a builder. The region must have a leader, match a placement rule, and not be in the
     * joint state.
     */
    public static OperatorBuilder of(Cluster cluster, Region region, String description) {
        if (region.inJointState()) {
            throw new OperatorRefused("cannot build operator for region which is in joint state");
        }
        return allowingJointState(cluster, region, description);
    }

    /** Like {@link #of}, but allows the joint state. Use this only for leader transfers. */
    static OperatorBuilder allowingJointState(Cluster cluster, Region region, String description) {
        List<Rule> rules = Replicas.rules(cluster, region);
        if (rules.isEmpty()) {
            throw new OperatorRefused("cannot build operator for region match no placement rule");
        }
        return withRules(cluster, region, description, rules);
    }

    /** Like {@link #allowingJointState}, but also allows a region that matches no rule. */
    static OperatorBuilder ofAnyRegion(Cluster cluster, Region region, String description) {
        return withRules(cluster, region, description, Replicas.rules(cluster, region));
    }

    /** Creates a builder that ignores placement rules. */
    static OperatorBuilder ignoringRules(Cluster cluster, Region region, String description) {
        return withRules(cluster, region, description, List.of());
    }

    private static OperatorBuilder withRules(
            Cluster cluster, Region region, String description, List<Rule> rules) {
        if (!region.hasValidLeader()) {
            throw new OperatorRefused("cannot build operator for region with no leader");
        }
        return new OperatorBuilder(cluster, region, description, rules);
    }

    public OperatorBuilder add(Peer peer) {
        refuseIf(peer.storeId() == 0, "cannot add nil peer");
        refuseIf(peer.role().joint(), "cannot add peer: is in joint state");
        Peer there = wanted.get(peer.storeId());
        if (there != null) {
            throw new OperatorRefused(
                    "cannot add peer " + text(peer) + ": already have peer " + text(there));
        }
        wanted.put(peer.storeId(), peer);
        return this;
    }

    /** Formats a peer as PD prints the protobuf message. */
    private static String text(Peer peer) {
        StringBuilder text = new StringBuilder();
        if (peer.id() != 0) {
            text.append("id:").append(Long.toUnsignedString(peer.id())).append(' ');
        }
        text.append("store_id:").append(Long.toUnsignedString(peer.storeId())).append(' ');
        if (peer.isLearner()) {
            text.append("role:Learner ");
        }
        return text.append(peer.witness() ? "is_witness:true " : "").toString();
    }

    public OperatorBuilder remove(long storeId) {
        refuseIf(!wanted.containsKey(storeId), "cannot remove peer from %s: not found", storeId);
        refuseIf(leader == storeId, "cannot remove peer from %s: is target leader", storeId);
        wanted.remove(storeId);
        return this;
    }

    public OperatorBuilder promote(long storeId) {
        Peer peer = wanted.get(storeId);
        refuseIf(peer == null, "cannot promote peer %s: not found", storeId);
        refuseIf(!peer.isLearner(), "cannot promote peer %s: is not learner", storeId);
        refuseIf(unhealthy(storeId), "cannot promote peer %s: unhealthy", storeId);
        wanted.put(storeId, peer.as(PeerRole.VOTER));
        return this;
    }

    /**
     * Like {@link #promote}, but allows a pending learner: the operator waits until it has caught
     * up. This lets a replacement reuse the learner of an earlier operator.
     */
    public OperatorBuilder promoteWhenReady(long storeId) {
        Peer peer = wanted.get(storeId);
        refuseIf(peer == null, "cannot promote peer %s: not found", storeId);
        refuseIf(!peer.isLearner(), "cannot promote peer %s: is not learner", storeId);
        if (region.isPending(peer.id())) {
            awaited = peer;
        }
        wanted.put(storeId, peer.as(PeerRole.VOTER));
        return this;
    }

    public OperatorBuilder demote(long storeId) {
        Peer peer = wanted.get(storeId);
        refuseIf(peer == null, "cannot demote voter %s: not found", storeId);
        refuseIf(peer.isLearner(), "cannot demote voter %s: is already learner", storeId);
        wanted.put(storeId, peer.as(PeerRole.LEARNER));
        return this;
    }

    /** Switches the store's peer to witness or non-witness. */
    public OperatorBuilder witness(long storeId, boolean witness) {
        Peer peer = wanted.get(storeId);
        refuseIf(peer == null, "cannot switch peer %s: not found", storeId);
        refuseIf(
                peer.witness() == witness,
                witness
                        ? "cannot switch peer to witness %s: is already witness"
                        : "cannot switch peer to non-witness %s: is already non-witness",
                storeId);
        wanted.put(storeId, new Peer(peer.id(), storeId, peer.role(), witness));
        return this;
    }

    /** Sets the store of the final leader. */
    public OperatorBuilder leader(long storeId) {
        Peer peer = wanted.get(storeId);
        refuseIf(peer == null, "cannot transfer leader to %s: not found", storeId);
        refuseIf(peer.isLearner(), "cannot transfer leader to %s: not voter", storeId);
        refuseIf(unhealthy(storeId), "cannot transfer leader to %s: unhealthy", storeId);
        leader = storeId;
        return this;
    }

    /**
     * Sets alternative target stores for {@link #leader}. Stores without a healthy voter are
     * ignored.
     */
    public OperatorBuilder leaders(List<Long> storeIds) {
        leaders =
                storeIds.stream()
                        .filter(id -> wanted.containsKey(id) && !wanted.get(id).isLearner())
                        .filter(id -> !unhealthy(id))
                        .sorted(Long::compareUnsigned)
                        .toList();
        return this;
    }

    /** Sets all target peers, keyed by store id. */
    public OperatorBuilder peers(Map<Long, Peer> all) {
        all.forEach((storeId, peer) ->
                refuseIf(
                        storeId == 0 || peer.storeId() != storeId || peer.role().joint(),
                        "setPeers with mismatch peers: store %s",
                        storeId));
        leader = all.containsKey(leader) ? leader : 0;
        wanted.clear();
        wanted.putAll(all);
        return this;
    }

    /** Sets the expected role for each store, which determines the leader. */
    public OperatorBuilder roles(Map<Long, Rule.Role> byStore) {
        List<Long> wantedLeaders = new ArrayList<>();
        byStore.forEach((storeId, role) -> {
            if (role == Rule.Role.LEADER) {
                wantedLeaders.add(storeId);
            }
        });
        refuseIf(wantedLeaders.size() > 1, "region cannot have multiple leaders");
        refuseIf(
                wantedLeaders.isEmpty() && !byStore.containsValue(Rule.Role.VOTER),
                "region need at least 1 voter or leader");
        if (!wantedLeaders.isEmpty()) {
            leader = wantedLeaders.get(0);
        } else if (byStore.getOrDefault(leader, Rule.Role.VOTER) != Rule.Role.VOTER) {
            leader = 0;
        }
        roles = Map.copyOf(byStore);
        return this;
    }

    /** Sets the priority. The default is MEDIUM, or URGENT for {@link OperatorKind#ADMIN}. */
    public OperatorBuilder priority(Priority value) {
        priority = value;
        return this;
    }

    /** Adds operator kinds. REGION and LEADER are added automatically, based on the steps. */
    public OperatorBuilder kinds(OperatorKind... more) {
        kinds.addAll(List.of(more));
        return this;
    }

    OperatorBuilder kinds(Set<OperatorKind> more) {
        kinds.addAll(more);
        return this;
    }

    /** Skips the checks on the target leader's store. The final layout is still judged. */
    public OperatorBuilder forcedLeader() {
        forcedLeader = true;
        return this;
    }

    /** Exempts added peers from store limits. */
    public OperatorBuilder lightAdds() {
        lightAdds = true;
        return this;
    }

    /** Exempts removed peers from store limits. */
    public OperatorBuilder lightRemovals() {
        lightRemovals = true;
        return this;
    }

    public Operator build() {
        OperatorDraft draft = draft();
        String brief = draft.compare(wanted);
        if (awaited != null) {
            // The learner already exists, so this step sends no command and only waits.
            draft.steps.add(new AddLearner(awaited, 0, true));
        }
        if (draft.joint) {
            new JointPlan(draft).build();
        } else {
            new SinglePlan(draft).build();
        }
        kinds.addAll(draft.kinds);
        Operator operator =
                new Operator(description, brief, region, kinds, draft.steps, cluster.now());
        return (priority == null ? operator : operator.priority(priority))
                .layoutChange(draft.layoutChange(wanted.values()));
    }

    OperatorDraft draft() {
        OperatorDraft draft = new OperatorDraft(cluster, region, rules);
        draft.roles = roles;
        draft.leaders = leaders;
        draft.wantedLeader = leader;
        draft.forcedLeader = forcedLeader;
        draft.lightAdds = lightAdds;
        draft.lightRemovals = lightRemovals;
        return draft;
    }

    private boolean unhealthy(long storeId) {
        Peer there = region.peerOn(storeId);
        return there != null && (region.isPending(there.id()) || region.down(there.id()) != null);
    }

    private static void refuseIf(boolean bad, String message) {
        if (bad) {
            throw new OperatorRefused(message);
        }
    }

    private static void refuseIf(boolean bad, String message, long storeId) {
        if (bad) {
            throw new OperatorRefused(String.format(message, Long.toUnsignedString(storeId)));
        }
    }
}
