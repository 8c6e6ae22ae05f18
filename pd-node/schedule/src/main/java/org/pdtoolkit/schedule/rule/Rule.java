package org.pdtoolkit.schedule.rule;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.store.Store;

/**
 * A placement rule: the number, role and location of replicas for all regions in a key range.
 *
 * @param groupId the rule's group; identifies the rule together with {@code id}
 * @param index the order within the group; ties are ordered by id
 * @param override whether this rule disables the earlier rules of its group in its key range
 * @param witness whether the replicas keep only the Raft log and no data
 * @param constraints the conditions that a store must meet to hold a replica
 * @param locationLabels the store labels that describe the topology, highest level first
 * @param isolationLevel the location label at which no two replicas may share a location; empty for
 *     none
 * @param version the number of times the rule was changed
 * @param createdSeconds the creation time in Unix seconds; 0 for the default rule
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

    /** The role of the replicas in their Raft group. */
    public enum Role {
        /** Leader or follower. */
        VOTER,
        LEADER,
        FOLLOWER,
        LEARNER;

        /** Returns the name used in PD's API. */
        public String text() {
            return switch (this) {
                case VOTER -> "voter";
                case LEADER -> "leader";
                case FOLLOWER -> "follower";
                case LEARNER -> "learner";
            };
        }

        /** Returns the Raft role of a peer that is added for this role. */
        public PeerRole peerRole() {
            return this == LEARNER ? PeerRole.LEARNER : PeerRole.VOTER;
        }

        /** Returns whether a peer with this role may be the leader. */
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

    /** Creates a rule that covers all keys and has no constraints. */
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

    public Rule withSpan(KeySpan keys) {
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

    public Rule withOrder(long newIndex, boolean newOverride) {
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

    public Rule withConstraints(LabelConstraint... stores) {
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

    /** Returns a copy with a different replica count, location labels and isolation level. */
    public Rule withReplicas(
            int newCount, List<String> newLocationLabels, String newIsolationLevel) {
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

    public Rule asWitness() {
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

    /**
     * Returns whether the rule allows a peer on the store. Returns false for null (an unknown
     * store).
     */
    public boolean allows(Store store) {
        return store != null && LabelConstraint.allMatch(store.info(), constraints);
    }

    /** Returns whether the rule forbids two of its peers in one location. */
    public boolean isolates() {
        return !locationLabels.isEmpty() && !isolationLevel.isEmpty();
    }

    /** Returns those of a region's rules whose stores may hold its leader. */
    public static List<Rule> leading(List<Rule> rules) {
        boolean pinned = rules.stream().anyMatch(rule -> rule.role == Role.LEADER);
        return rules.stream()
                .filter(rule -> rule.role == (pinned ? Role.LEADER : Role.VOTER))
                .toList();
    }

    /** Returns the key that uniquely identifies the rule. */
    public Key key() {
        return new Key(groupId, id);
    }

    /** Group and id of a rule. */
    public record Key(String groupId, String id) implements Comparable<Key> {
        /**
         * Returns whether this key has the same group id as {@code prefix}, and a rule id that
         * starts with the rule id of {@code prefix}.
         */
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
