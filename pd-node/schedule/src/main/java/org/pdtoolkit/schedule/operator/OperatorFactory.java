package org.pdtoolkit.schedule.operator;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Rule;

/**
 * Factory methods for commonly used operators. Use {@link OperatorBuilder} for all others. Every
 * method may throw {@link OperatorRefused}.
 */
public final class OperatorFactory {
    /** The description of a scatter that a client has requested. */
    public static final String SCATTER_REGION = "scatter-region";

    /** The description of the operator that {@link #leaveJoint} creates. */
    public static final String LEAVE_JOINT_STATE = "leave-joint-state";

    private OperatorFactory() {}

    public static Operator addPeer(
            Cluster cluster, Region region, String description, Peer peer, OperatorKind... kinds) {
        return OperatorBuilder.of(cluster, region, description).add(peer).kinds(kinds).build();
    }

    public static Operator removePeer(
            Cluster cluster,
            Region region,
            String description,
            long storeId,
            OperatorKind... kinds) {
        return OperatorBuilder.of(cluster, region, description)
                .remove(storeId)
                .kinds(kinds)
                .build();
    }

    /** Creates an operator that replaces the peer on store {@code from} with {@code peer}. */
    public static Operator movePeer(
            Cluster cluster,
            Region region,
            String description,
            long from,
            Peer peer,
            OperatorKind... kinds) {
        return OperatorBuilder.of(cluster, region, description)
                .remove(from)
                .add(peer)
                .kinds(kinds)
                .build();
    }

    /** Like {@link #movePeer}, and makes the new peer the leader. */
    public static Operator moveLeader(
            Cluster cluster,
            Region region,
            String description,
            long from,
            Peer peer,
            OperatorKind... kinds) {
        return OperatorBuilder.of(cluster, region, description)
                .remove(from)
                .add(peer)
                .leader(peer.storeId())
                .kinds(kinds)
                .build();
    }

    /** Creates a leader transfer. The region may be in the joint state. */
    public static Operator transferLeader(
            Cluster cluster, Region region, String description, long to, OperatorKind... kinds) {
        return transferLeader(cluster, region, description, to, List.of(), kinds);
    }

    /**
     * Creates a leader transfer with alternative targets.
     *
     * @param any other acceptable target stores; the region's leader chooses among them
     */
    public static Operator transferLeader(
            Cluster cluster,
            Region region,
            String description,
            long to,
            List<Long> any,
            OperatorKind... kinds) {
        return OperatorBuilder.allowingJointState(cluster, region, description)
                .leader(to)
                .leaders(any)
                .kinds(kinds)
                .build();
    }

    /**
     * Like {@link #transferLeader}, but for a caller that has checked the stores itself, and also
     * for a region without rules.
     */
    public static Operator forceLeader(
            Cluster cluster,
            Region region,
            String description,
            long to,
            List<Long> any,
            OperatorKind... kinds) {
        return OperatorBuilder.ofAnyRegion(cluster, region, description)
                .leader(to)
                .leaders(any)
                .forcedLeader()
                .kinds(kinds)
                .build();
    }

    /** Creates an operator that moves a region to exactly the given stores. */
    public static Operator moveRegion(
            Cluster cluster,
            Region region,
            String description,
            Map<Long, Rule.Role> roles,
            OperatorKind... kinds) {
        Map<Long, Peer> peers = new TreeMap<>(Long::compareUnsigned);
        roles.forEach((storeId, role) -> {
            Peer old = region.peerOn(storeId);
            boolean witness = old != null && old.witness();
            peers.put(storeId, new Peer(0, storeId, role.peerRole(), witness));
        });
        return OperatorBuilder.of(cluster, region, description)
                .peers(peers)
                .roles(roles)
                .kinds(kinds)
                .build();
    }

    /** Creates an operator that takes a region out of the joint state. */
    public static Operator leaveJoint(Cluster cluster, Region region) {
        if (!region.inJointState()) {
            throw new OperatorRefused("the region is not in joint state");
        }
        OperatorDraft draft =
                OperatorBuilder.ignoringRules(cluster, region, LEAVE_JOINT_STATE).draft();
        for (Peer peer : region.peers()) {
            draft.target.put(peer.storeId(), peer);
            if (peer.role() == PeerRole.INCOMING_VOTER) {
                draft.toPromote.put(peer.storeId(), peer);
            } else if (peer.role() == PeerRole.DEMOTING_VOTER) {
                draft.toDemote.put(peer.storeId(), peer);
            }
        }
        if (draft.mayLead(draft.origin.get(draft.originLeader), true)) {
            draft.wantedLeader = draft.originLeader;
        }
        String brief = OperatorBrief.of(draft);
        draft.chooseLeader();
        if (draft.wantedLeader == 0) {
            // No eligible new leader was found, but stores reject demoting the current leader.
            // Force the leadership onto any other voter.
            draft.forcedLeader = true;
            draft.chooseLeader();
        }
        if (draft.wantedLeader == 0) {
            throw new OperatorRefused("no valid leader");
        }
        if (draft.wantedLeader != draft.originLeader) {
            draft.transferLeader(draft.wantedLeader);
        }
        draft.steps.add(
                new LeaveJoint(
                        List.copyOf(draft.toPromote.values()),
                        List.copyOf(draft.toDemote.values())));
        return new Operator(
                LEAVE_JOINT_STATE, brief, region, draft.kinds, draft.steps, cluster.now());
    }

    /** Creates a split operator. {@code keys} apply only to {@link Command.SplitPolicy#USE_KEY}. */
    public static Operator split(
            Cluster cluster,
            Region region,
            String description,
            Command.SplitPolicy policy,
            List<Bytes> keys,
            OperatorKind... kinds) {
        if (region.inJointState()) {
            throw new OperatorRefused("cannot split region which is in joint state");
        }
        String brief =
                "split: region "
                        + Long.toUnsignedString(region.id())
                        + " use policy "
                        + policy.text();
        if (!keys.isEmpty()) {
            brief +=
                    keys.stream()
                            .map(key -> key.toHex().toUpperCase(Locale.ROOT))
                            .collect(Collectors.joining(" ", Operator.KEYS_PREFIX, "]"));
        }
        Step step = new SplitRegion(region.span(), policy, keys);
        return new Operator(description, brief, region, setOf(kinds), List.of(step), cluster.now());
    }

    /**
     * Creates the operators that merge {@code source} into the adjacent {@code target}, after
     * moving the source's peers to the target's stores.
     *
     * @return the source's operator and the target's operator, which must be added together
     */
    public static List<Operator> mergePair(
            Cluster cluster,
            Region source,
            Region target,
            String description,
            OperatorKind... kinds) {
        if (source.inJointState() || target.inJointState()) {
            throw new OperatorRefused("cannot merge regions which are in joint state");
        }
        Set<OperatorKind> all = setOf(kinds);
        List<Step> steps = new ArrayList<>();
        LayoutChange change = LayoutChange.NONE;
        if (!samePlacement(source, target)) {
            Map<Long, Peer> peers = new TreeMap<>(Long::compareUnsigned);
            for (Peer peer : target.peers()) {
                peers.put(peer.storeId(), new Peer(0, peer.storeId(), peer.role(), peer.witness()));
            }
            Operator move =
                    OperatorBuilder.of(cluster, source, description)
                            .peers(peers)
                            .kinds(kinds)
                            .build();
            steps.addAll(move.steps());
            all.addAll(move.kinds());
            change = move.layoutChange();
        }
        steps.add(new MergeRegion(source, target, false));
        String brief =
                "merge: region "
                        + Long.toUnsignedString(source.id())
                        + " to "
                        + Long.toUnsignedString(target.id());
        Operator active =
                new Operator(description, brief, source, all, steps, cluster.now())
                        .layoutChange(change);
        return List.of(active, active.partner(target, new MergeRegion(source, target, true)));
    }

    private static boolean samePlacement(Region one, Region other) {
        return one.peers().size() == other.peers().size()
                && one.peers().stream()
                        .allMatch(peer -> {
                            Peer there = other.peerOn(peer.storeId());
                            return there != null
                                    && there.isLearner() == peer.isLearner()
                                    && there.witness() == peer.witness();
                        });
    }

    /**
     * Creates a scatter operator. Added peers are exempt from store limits.
     *
     * @param peers all target peers, keyed by store id
     * @param leader the store of the leader, or 0 for a random voter
     * @param lightRemovals whether removed peers are also exempt from store limits
     * @param kind {@link OperatorKind#ADMIN} or {@link OperatorKind#SPLIT_SCATTER}
     */
    public static Operator scatter(
            Cluster cluster,
            Region region,
            String description,
            Map<Long, Peer> peers,
            long leader,
            boolean lightRemovals,
            OperatorKind kind) {
        OperatorBuilder builder =
                OperatorBuilder.of(cluster, region, description).peers(peers).lightAdds();
        if (lightRemovals) {
            builder.lightRemovals();
        }

        return builder.leader(leader == 0 ? anyVoter(cluster, peers) : leader).kinds(kind).build();
    }

    private static long anyVoter(Cluster cluster, Map<Long, Peer> peers) {
        List<Long> voters =
                peers.values().stream()
                        .filter(peer -> !peer.isLearner())
                        .map(Peer::storeId)
                        .sorted(Long::compareUnsigned)
                        .toList();
        return voters.isEmpty() ? 0 : voters.get(cluster.random().nextInt(voters.size()));
    }

    private static Set<OperatorKind> setOf(OperatorKind... kinds) {
        Set<OperatorKind> all = EnumSet.noneOf(OperatorKind.class);
        all.addAll(List.of(kinds));
        return all;
    }
}
