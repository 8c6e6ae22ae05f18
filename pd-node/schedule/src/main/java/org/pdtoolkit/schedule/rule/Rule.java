package org.pdtoolkit.schedule.rule;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.store.Store;

/**
 * Asks for a number of replicas of all regions in a key range: what they are and where.
 *
 * @param groupId who made the rule; together with {@code id} it names the rule
 * @param index place in the group; equal ones follow their ids
 * @param override the group's rules before this one do not count where this one does
 * @param witness the replicas keep the log but no data
 * @param constraints which stores may hold them
 * @param locationLabels names of labels that say where a store is, the widest place first
 * @param isolationLevel one of them: no two replicas share such a place; empty if they may
 * @param version how often the rule was changed
 * @param createdSeconds unix time; 0 for the rule that a cluster starts with
 */
public record Rule(
        String groupId,
        String id,
        long index,
        boolean override,
        KeySpan span,
        Role role,
        boolean witness,
        int count,
        List<LabelConstraint> constraints,
        List<String> locationLabels,
        String isolationLevel,
        long version,
        long createdSeconds) {

    /** What the replicas are in their Raft group. */
    public enum Role {
        /** Leader or follower. */
        VOTER,
        LEADER,
        FOLLOWER,
        LEARNER;

        /** As PD writes it. */
        public String text() {
            return switch (this) {
                case VOTER -> "voter";
                case LEADER -> "leader";
                case FOLLOWER -> "follower";
                case LEARNER -> "learner";
            };
        }

        /** What a peer is added as. */
        public PeerRole peerRole() {
            return this == LEARNER ? PeerRole.LEARNER : PeerRole.VOTER;
        }

        /** Whether such a peer may lead. */
        public boolean mayLead() {
            return this == VOTER || this == LEADER;
        }

        public static Optional<Role> of(String text) {
            return Arrays.stream(values()).filter(role -> role.text().equals(text)).findFirst();
        }
    }

    public Rule {
        Objects.requireNonNull(span, "span");
        Objects.requireNonNull(role, "role");
        constraints = List.copyOf(constraints);
        locationLabels = List.copyOf(locationLabels);
    }

    /** A rule for all keys and any store. */
    public static Rule of(String groupId, String id, Role role, int count) {
        return new Rule(
                groupId,
                id,
                0,
                false,
                KeySpan.ALL,
                role,
                false,
                count,
                List.of(),
                List.of(),
                "",
                0,
                0);
    }

    public Rule over(KeySpan keys) {
        return new Rule(
                groupId,
                id,
                index,
                override,
                keys,
                role,
                witness,
                count,
                constraints,
                locationLabels,
                isolationLevel,
                version,
                createdSeconds);
    }

    public Rule ordered(long newIndex, boolean newOverride) {
        return new Rule(
                groupId,
                id,
                newIndex,
                newOverride,
                span,
                role,
                witness,
                count,
                constraints,
                locationLabels,
                isolationLevel,
                version,
                createdSeconds);
    }

    public Rule on(LabelConstraint... stores) {
        return new Rule(
                groupId,
                id,
                index,
                override,
                span,
                role,
                witness,
                count,
                List.of(stores),
                locationLabels,
                isolationLevel,
                version,
                createdSeconds);
    }

    /** The same rule for another number of replicas that are spread in another way. */
    public Rule spread(int newCount, List<String> newLocationLabels, String newIsolationLevel) {
        return new Rule(
                groupId,
                id,
                index,
                override,
                span,
                role,
                witness,
                newCount,
                constraints,
                newLocationLabels,
                newIsolationLevel,
                version,
                createdSeconds);
    }

    public Rule ofWitnesses() {
        return new Rule(
                groupId,
                id,
                index,
                override,
                span,
                role,
                true,
                count,
                constraints,
                locationLabels,
                isolationLevel,
                version,
                createdSeconds);
    }

    Rule stamped(long newVersion, long newCreatedSeconds) {
        return new Rule(
                groupId,
                id,
                index,
                override,
                span,
                role,
                witness,
                count,
                constraints,
                locationLabels,
                isolationLevel,
                newVersion,
                newCreatedSeconds);
    }

    /** Whether the rule allows a peer on that store; never for an unknown one, which is null. */
    public boolean allows(Store store) {
        return store != null && LabelConstraint.allMatch(store.info(), constraints);
    }

    /** Names the rule among all. */
    public Key key() {
        return new Key(groupId, id);
    }

    /** Group and id of a rule. */
    public record Key(String groupId, String id) implements Comparable<Key> {
        /** Whether this key is in the group of {@code prefix}, and its id starts with that id. */
        boolean startsWith(Key prefix) {
            return groupId.equals(prefix.groupId) && id.startsWith(prefix.id);
        }

        @Override
        public int compareTo(Key other) {
            int byGroup = groupId.compareTo(other.groupId);
            return byGroup != 0 ? byGroup : id.compareTo(other.id);
        }
    }
}
