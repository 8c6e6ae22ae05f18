package org.pdtoolkit.tests.sim;

import java.nio.file.Path;
import java.util.List;
import org.pdtoolkit.mutation.PatchedClasses.Patch;

/** Bugs that are injected by patching a member's source code. */
enum PatchedBug {
    /**
     * The bug: the old leader keeps serving, as both Raft leader and PD leader, during a leader
     * transfer, although the target may already have been elected.
     */
    TRANSFER_WITHOUT_STOPPING_TIMESTAMPS(
            placement(
                    "election/LeaderElection.java",
                    "stepDown(StepDownReason.HAND_OVER);",
                    "attempt++;"),
            member("loop/LeaderHandover.java", "state.fence(Fence.CLOSED);", ""),
            member("loop/LeaderHandover.java", "LEADER && transfer == null", "LEADER")),

    /** The bug: a stalled leader revokes a lease that its successor has renewed. */
    LEASE_ENDED_BY_AN_EARLIER_TERM(
            member("NodeRuntime.java", "kv.revokeExpired(id, term)", "kv.leaseRevoke(id)")) {
        @Override
        Scenario scenario(long seed) {
            return new PausedLeaders(seed);
        }
    },

    /**
     * The bug: a member forgets the removed member ids when it restarts. It then gives such an id
     * to a new member, which the others reject.
     */
    REMOVED_IDS_FORGOTTEN_AT_RESTART(
            member(
                    "group/Membership.java",
                    "removed.add(Bytes.copyOf(key, REMOVED_PREFIX.size(), key.length).toLong());",
                    "")),

    /**
     * The bug: the member list and the applied index are stored in two writes, so a crash between
     * the writes leaves them inconsistent.
     */
    MEMBERS_STORED_AFTER_THE_APPLIED_INDEX(
            member(
                    "loop/ApplyLoop.java",
                    "membership.apply(item.change(), batch);\n        }\n",
                    "membership.apply(item.change(), batch);\n        }\n"
                            + "store.commit(new Batch(), at);\n")),

    /**
     * The bug: the Raft core uses a new membership configuration without persisting it, so a
     * restart loses it.
     */
    CONFIGURATION_NOT_STORED(
            member(
                    "loop/ApplyLoop.java",
                    "item.members() == null\n",
                    "item.members() == null || !applied.confState().isEmpty()\n")),

    /**
     * The bug: a removed member exits immediately, although members that have not applied the
     * removal yet still need its vote.
     */
    REMOVED_MEMBER_LEAVES_AT_ONCE(member("RemovalShutdown.java", "|| mostKnow()", "|| true")) {
        @Override
        Scenario scenario(long seed) {
            return new MemberRemoval(seed, MemberRemoval.Fault.BROKEN_LINK);
        }
    },

    /**
     * The bug: a removed member with the longer log rejects the only remaining voter, which never
     * learns that it needs no vote.
     */
    REJECTED_VOTE_HIDES_THE_COMMIT(
            "nobody serves", member("RaftSetup.java", ".commitByVote(true)", "")) {
        @Override
        Scenario scenario(long seed) {
            return new MemberRemoval(seed, MemberRemoval.Fault.LONGER_LOG);
        }
    },

    /** The bug: a removed member exits on the confirmation of a learner, while a voter needs it. */
    LEARNER_CONFIRMS_A_REMOVAL(
            "nobody serves",
            member("PeerCallbacks.java", "&& (self == null || !self.learner())", "")) {
        @Override
        Scenario scenario(long seed) {
            return new MemberRemoval(seed, MemberRemoval.Fault.ONLY_A_LEARNER_KNOWS);
        }
    },

    /** The bug: a removed member ignores a voter that its stale list has as a learner. */
    CONFIRMATION_JUDGED_BY_A_STALE_LIST(
            "does not exit",
            member(
                    "RemovalShutdown.java",
                    "toldNanos.compareAndSet(",
                    "if (membership.find(peer) == null || !membership.find(peer).learner())"
                            + " toldNanos.compareAndSet(")) {
        @Override
        Scenario scenario(long seed) {
            return new MemberRemoval(seed, MemberRemoval.Fault.STALE_LIST);
        }
    },

    /** The bug: a removed leader keeps its term after a failed transfer, and serves again. */
    REMOVED_LEADER_RESUMES(
            "may serve again",
            member("loop/LeaderHandover.java", " && !leaving && !removed", " && !leaving"),
            member("loop/LeaderHandover.java", ".from(voter)", ".from(raft.id())")) {
        @Override
        Scenario scenario(long seed) {
            return new MemberRemoval(seed, MemberRemoval.Fault.FAILED_TRANSFER);
        }
    },

    /** The bug: a restarted voter withholds its vote only as long as its new settings say. */
    PROMISE_FORGOTTEN_AT_RESTART(
            member("fence/VoterPromise.java", "inheritedNanos = endNanos;", "")),
    /** The bug: a restarted voter takes its role from a state that predates its promotion. */
    PROMOTION_FORGOTTEN_AT_RESTART(member("GroupView.java", "promotedInLog = promoted;", "")) {
        @Override
        Scenario scenario(long seed) {
            return new PromotedLearner(seed);
        }
    },
    /** The bug: a leader keeps serving requests after it has been removed from the cluster. */
    REMOVED_LEADER_GOES_ON(
            member("loop/LeaderHandover.java", "leaving = true;\n            closeFence();\n", ""),
            member(
                    "RemovalShutdown.java",
                    "sinceNanos.compareAndSet(0, context.now() | 1)",
                    "false"));

    private final String violation;
    private final List<Patch> patches;

    PatchedBug(Patch... patches) {
        this("", patches);
    }

    PatchedBug(String violation, Patch... patches) {
        this.violation = violation;

        this.patches = List.of(patches);
    }

    /** Returns the run in which to look for this bug. */
    Scenario scenario(long seed) {
        return new Simulation(seed, Mutation.NONE);
    }

    /** Returns a part of the message with which the run must fail. */
    String violation() {
        return violation;
    }

    List<Patch> patches() {
        return patches;
    }

    private static Patch placement(String file, String text, String replacement) {
        return patch("placement", file, text, replacement);
    }

    private static Patch member(String file, String text, String replacement) {
        return patch("member", file, text, replacement);
    }

    static Patch patch(String module, String file, String text, String replacement) {
        Path sources =
                module.equals("pdctl")
                        ? Path.of("../../pdctl/src/main/java/org/pdtoolkit/ctl")
                        : Path.of("..", module, "src/main/java/org/pdtoolkit", module);
        return new Patch(sources.resolve(file), text, replacement);
    }
}
