package org.pdtoolkit.raft;

import java.util.Objects;

/**
 * The configuration of a Raft node.
 *
 * @param id unsigned; must not be 0 or a storage thread id
 * @param electionTicks a follower campaigns after one to two times this many ticks without leader
 *     contact; ten times {@code heartbeatTicks} is recommended
 * @param heartbeatTicks ticks between heartbeats; at least 1
 * @param maxBytesPerMessage maximum encoded size of the entries in one message; 0 means one entry
 *     at a time
 * @param maxCommittedBytesPerReady maximum encoded size of the entries being applied; 0 means
 *     {@code maxBytesPerMessage}
 * @param maxUncommittedBytes maximum payload size of the leader's uncommitted entries; 0 means no
 *     limit
 * @param maxInflightMessages maximum number of unacknowledged appends per peer; at least 1
 * @param maxInflightBytes maximum payload size of those appends; 0 for no limit, otherwise at least
 *     {@code maxBytesPerMessage}
 * @param checkQuorum whether a leader steps down without an active quorum, and followers ignore
 *     vote requests during the leader lease
 * @param preVote whether a node checks that it could win before it raises its term
 * @param applied the last applied index on restart; with 0, entries may be applied twice
 * @param disableProposalForwarding whether followers drop proposals instead of forwarding them
 * @param disableConfChangeValidation whether validating membership changes is left to the
 *     application
 * @param stepDownOnRemoval whether a removed or demoted leader becomes a follower immediately
 * @param asyncStorageWrites whether storage work is sent as messages to storage threads; {@code
 *     advance} is then not used
 * @param commitByVote whether vote rejections carry the commit index, as in raft-rs. Without it,
 *     nodes that missed the commit of a membership change may be unable to elect a leader
 * @param emptyRepeatedProbes whether a probe is repeated without its entries. On a slow link,
 *     heartbeats overtake the first probe, and each response would queue another copy
 * @param turnTicks if positive, voters that lose their leader campaign in id order, this many ticks
 *     apart, to avoid split votes; 0 uses random timeouts
 * @param random source of the randomized election timeouts
 * @param verify whether to check all invariants after every call; slow, enabled in tests
 */
public record RaftConfig(
        long id,
        RaftStorage storage,
        int electionTicks,
        int heartbeatTicks,
        long maxBytesPerMessage,
        long maxCommittedBytesPerReady,
        long maxUncommittedBytes,
        int maxInflightMessages,
        long maxInflightBytes,
        boolean checkQuorum,
        boolean preVote,
        ReadOnlyOption readOnlyOption,
        long applied,
        boolean disableProposalForwarding,
        boolean disableConfChangeValidation,
        boolean stepDownOnRemoval,
        boolean asyncStorageWrites,
        boolean commitByVote,
        boolean emptyRepeatedProbes,
        int turnTicks,
        RandomSource random,
        boolean verify) {
    /** Disables a byte limit. */
    public static final long NO_LIMIT = Long.MAX_VALUE;

    public RaftConfig {
        Objects.requireNonNull(storage, "storage");
        Objects.requireNonNull(readOnlyOption, "readOnlyOption");
        Objects.requireNonNull(random, "random");
        if (id == 0 || Message.isStorageThread(id)) {
            throw new IllegalArgumentException(
                    "id is "
                            + Long.toUnsignedString(id)
                            + ", must not be 0 or one of the ids reserved for the storage threads");
        }
        atLeast("heartbeatTicks", heartbeatTicks, 1);
        atLeast("electionTicks", electionTicks, heartbeatTicks + 1L);
        // The randomized timeout can be twice electionTicks, which must still fit in an int.
        atMost("electionTicks", electionTicks, 1 << 29);
        atLeast("maxBytesPerMessage", maxBytesPerMessage, 0);
        atLeast("maxCommittedBytesPerReady", maxCommittedBytesPerReady, 0);
        atLeast("maxUncommittedBytes", maxUncommittedBytes, 0);
        atLeast("maxInflightMessages", maxInflightMessages, 1);
        if (maxInflightBytes != 0) {
            atLeast("maxInflightBytes", maxInflightBytes, maxBytesPerMessage);
        }
        atLeast("maxInflightBytes", maxInflightBytes, 0);
        atLeast("applied", applied, 0);
        atLeast("turnTicks", turnTicks, 0);
        atMost("turnTicks", turnTicks, electionTicks);
        if (readOnlyOption == ReadOnlyOption.LEASE_BASED && !checkQuorum) {
            throw new IllegalArgumentException(
                    "readOnlyOption is LEASE_BASED, which needs checkQuorum true");
        }
    }

    private static void atLeast(String field, long value, long bound) {
        if (value < bound) {
            throw new IllegalArgumentException(
                    field + " is " + value + ", must be at least " + bound);
        }
    }

    private static void atMost(String field, long value, long bound) {
        if (value > bound) {
            throw new IllegalArgumentException(
                    field + " is " + value + ", must be at most " + bound);
        }
    }

    long committedBytesMax() {
        long bytes =
                maxCommittedBytesPerReady == 0 ? maxBytesPerMessage : maxCommittedBytesPerReady;
        // Treat a limit of 0 as 1 byte, which lets one entry through at a time. A real limit of 0
        // would block all entries.
        return Math.max(bytes, 1);
    }

    /** Returns a builder with the defaults given in the fields of {@link Builder}. */
    public static Builder builder(long id, RaftStorage storage) {
        return new Builder(id, storage);
    }

    /** Builds a configuration. {@link #build} validates it. */
    public static final class Builder {
        private final long id;
        private final RaftStorage storage;
        private int electionTicks = 10;
        private int heartbeatTicks = 1;
        private long maxBytesPerMessage = 1 << 20;
        private long maxCommittedBytesPerReady;
        private long maxUncommittedBytes;
        private int maxInflightMessages = 256;
        private long maxInflightBytes;
        private boolean checkQuorum = true;
        private boolean preVote = true;
        private ReadOnlyOption readOnlyOption = ReadOnlyOption.SAFE;
        private long applied;
        private boolean disableProposalForwarding;
        private boolean disableConfChangeValidation;
        private boolean stepDownOnRemoval;
        private boolean asyncStorageWrites;
        private boolean commitByVote;
        private boolean emptyRepeatedProbes;
        private int turnTicks;
        private RandomSource random;
        private boolean verify;

        private Builder(long id, RaftStorage storage) {
            this.id = id;
            this.storage = storage;
            random = RandomSource.seeded(id);
        }

        public Builder electionTicks(int value) {
            electionTicks = value;
            return this;
        }

        public Builder heartbeatTicks(int value) {
            heartbeatTicks = value;
            return this;
        }

        public Builder maxBytesPerMessage(long value) {
            maxBytesPerMessage = value;
            return this;
        }

        public Builder maxCommittedBytesPerReady(long value) {
            maxCommittedBytesPerReady = value;
            return this;
        }

        public Builder maxUncommittedBytes(long value) {
            maxUncommittedBytes = value;
            return this;
        }

        public Builder maxInflightMessages(int value) {
            maxInflightMessages = value;
            return this;
        }

        public Builder maxInflightBytes(long value) {
            maxInflightBytes = value;
            return this;
        }

        public Builder checkQuorum(boolean value) {
            checkQuorum = value;
            return this;
        }

        public Builder preVote(boolean value) {
            preVote = value;
            return this;
        }

        public Builder readOnlyOption(ReadOnlyOption value) {
            readOnlyOption = value;
            return this;
        }

        public Builder applied(long value) {
            applied = value;
            return this;
        }

        public Builder disableProposalForwarding(boolean value) {
            disableProposalForwarding = value;
            return this;
        }

        public Builder disableConfChangeValidation(boolean value) {
            disableConfChangeValidation = value;
            return this;
        }

        public Builder stepDownOnRemoval(boolean value) {
            stepDownOnRemoval = value;
            return this;
        }

        public Builder asyncStorageWrites(boolean value) {
            asyncStorageWrites = value;
            return this;
        }

        public Builder commitByVote(boolean value) {
            commitByVote = value;
            return this;
        }

        public Builder emptyRepeatedProbes(boolean value) {
            emptyRepeatedProbes = value;
            return this;
        }

        public Builder turnTicks(int value) {
            turnTicks = value;
            return this;
        }

        public Builder random(RandomSource value) {
            random = value;
            return this;
        }

        public Builder verify(boolean value) {
            verify = value;
            return this;
        }

        /**
         * Validates the settings and returns the configuration.
         *
         * @throws IllegalArgumentException if a setting is invalid; the message names the field,
         *     its value and the violated limit
         */
        public RaftConfig build() {
            return new RaftConfig(
                    id,
                    storage,
                    electionTicks,
                    heartbeatTicks,
                    maxBytesPerMessage,
                    maxCommittedBytesPerReady,
                    maxUncommittedBytes,
                    maxInflightMessages,
                    maxInflightBytes,
                    checkQuorum,
                    preVote,
                    readOnlyOption,
                    applied,
                    disableProposalForwarding,
                    disableConfChangeValidation,
                    stepDownOnRemoval,
                    asyncStorageWrites,
                    commitByVote,
                    emptyRepeatedProbes,
                    turnTicks,
                    random,
                    verify);
        }
    }
}
