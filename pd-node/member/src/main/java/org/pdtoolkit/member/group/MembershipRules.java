package org.pdtoolkit.member.group;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.raft.Change;
import org.pdtoolkit.raft.ChangeType;
import org.pdtoolkit.raft.ConfChange;

/**
 * Validates committed membership changes, like etcd's ValidateConfigurationChange. All members
 * reach the same decision because it depends only on the preceding changes.
 *
 * <p>Keeps its own copy of the {@link Membership} list because the Raft core needs the decision
 * before the apply thread reaches the entry. Not thread-safe; use only on the consensus thread.
 */
public final class MembershipRules {
    private record MemberInfo(List<String> peerUrls, boolean learner) {}

    private final TreeMap<Long, MemberInfo> memberInfos = new TreeMap<>(Long::compareUnsigned);
    private final Set<Long> removed = new HashSet<>();

    /** Replaces the state with the members loaded from the storage or a snapshot. */
    public void reset(Collection<Member> members, Set<Long> removedIds) {
        memberInfos.clear();
        members.forEach(m -> memberInfos.put(m.id(), new MemberInfo(m.peerUrls(), m.learner())));
        removed.clear();
        removed.addAll(removedIds);
    }

    /** Returns whether the id belongs to a removed member. Such ids are never reused. */
    public boolean isRemoved(long id) {
        return removed.contains(id);
    }

    /** Returns the reason to reject {@code change}, or {@code null} if it is valid. */
    public KvError validate(ConfChange change) {
        MemberChange carried = MemberChange.of(change);
        for (Change one : change.changes()) {
            KvError refusal = validate(one, carried);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    private KvError validate(Change change, MemberChange carried) {
        Member member = carried.member();
        long id = change.nodeId();
        if (removed.contains(id)) {
            boolean adds =
                    change.type() == ChangeType.ADD_LEARNER_NODE
                            || (change.type() == ChangeType.ADD_NODE && member != null);
            return adds ? KvError.MEMBER_EXISTS : KvError.MEMBER_NOT_FOUND;
        }
        MemberInfo seat = memberInfos.get(id);
        return switch (change.type()) {
            case ADD_NODE ->
                    member == null ? validatePromotion(seat) : validateAddition(seat, member);
            case ADD_LEARNER_NODE -> validateLearnerAddition(seat, carried);
            case REMOVE_NODE -> seat == null ? KvError.MEMBER_NOT_FOUND : validateRemoval(seat);
            case UPDATE_NODE ->
                    seat == null ? KvError.MEMBER_NOT_FOUND : validatePeerUrls(id, member);
        };
    }

    private static KvError validatePromotion(MemberInfo seat) {
        if (seat == null) {
            return KvError.MEMBER_NOT_FOUND;
        }
        return seat.learner() ? null : KvError.NOT_LEARNER;
    }

    private KvError validateAddition(MemberInfo seat, Member member) {
        return seat != null ? KvError.MEMBER_EXISTS : validatePeerUrls(member.id(), member);
    }

    private KvError validateLearnerAddition(MemberInfo seat, MemberChange carried) {
        KvError refusal = validateAddition(seat, carried.member());
        if (refusal != null) {
            return refusal;
        }
        long learners = memberInfos.values().stream().filter(MemberInfo::learner).count();
        return learners >= carried.learnersMax() ? KvError.TOO_MANY_LEARNERS : null;
    }

    /** Rejects the removal of the last voter, after which no entry could ever be committed. */
    private KvError validateRemoval(MemberInfo seat) {
        long voters = memberInfos.values().stream().filter(s -> !s.learner()).count();
        return !seat.learner() && voters == 1 ? KvError.NOT_ENOUGH_STARTED : null;
    }

    private KvError validatePeerUrls(long id, Member member) {
        boolean taken =
                memberInfos.entrySet().stream()
                        .filter(e -> e.getKey() != id)
                        .flatMap(e -> e.getValue().peerUrls().stream())
                        .anyMatch(member.peerUrls()::contains);
        return taken ? KvError.PEER_URL_EXISTS : null;
    }

    /** Updates this object's copy of the member list with a change that has passed validation. */
    public void apply(ConfChange change) {
        Member member = MemberChange.of(change).member();
        for (Change one : change.changes()) {
            long id = one.nodeId();
            switch (one.type()) {
                case ADD_NODE ->
                        memberInfos.put(
                                id,
                                new MemberInfo(
                                        member == null
                                                ? memberInfos.get(id).peerUrls()
                                                : member.peerUrls(),
                                        false));
                case ADD_LEARNER_NODE ->
                        memberInfos.put(id, new MemberInfo(member.peerUrls(), true));
                case REMOVE_NODE -> {
                    memberInfos.remove(id);
                    removed.add(id);
                }
                case UPDATE_NODE ->
                        memberInfos.put(
                                id,
                                new MemberInfo(member.peerUrls(), memberInfos.get(id).learner()));
            }
        }
    }
}
