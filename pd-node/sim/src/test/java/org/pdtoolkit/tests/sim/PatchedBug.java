package org.pdtoolkit.tests.sim;

import java.nio.file.Path;
import java.util.List;
import org.pdtoolkit.mutation.PatchedClasses.Patch;

/** Bugs that are injected by patching a member's source code. */
enum PatchedBug {
    /**
     * Neither the Raft layer nor the PD leader stops serving during a leader transfer, although the
     * target may already be the leader.
     */
    TRANSFER_WITHOUT_STOPPING_TIMESTAMPS(
            placement(
                    "election/LeaderElection.java",
                    "stepDown(StepDownReason.HAND_OVER);",
                    "attempt++;"),
            member("loop/ConsensusLoop.java", "state.quorumDeadlineNanos(Long.MIN_VALUE);", ""),
            member("loop/ConsensusLoop.java", "LEADER && transfer == null", "LEADER")),

    /**
     * A stalled leader revokes a lease that its successor has renewed. This was a real bug, which
     * about one seed in 2,000 exposes.
     */
    LEASE_ENDED_BY_AN_EARLIER_TERM(
            2_167, member("NodeRuntime.java", "kv.revokeExpired(id, term)", "kv.leaseRevoke(id)")),

    /** A restarted member reuses the id of a removed member, which the others reject. */
    REMOVED_IDS_FORGOTTEN_AT_RESTART(
            7,
            member(
                    "group/Membership.java",
                    "removed.add(Bytes.copyOf(key, REMOVED_PREFIX.size(), key.length).toLong());",
                    "")),

    /**
     * The member list and the applied index are stored in two writes, so a crash between them
     * leaves the two inconsistent.
     */
    MEMBERS_STORED_AFTER_THE_APPLIED_INDEX(
            member(
                    "loop/ApplyLoop.java",
                    "membership.apply(item.change(), batch);\n        }\n",
                    "membership.apply(item.change(), batch);\n        }\n"
                            + "store.commit(new Batch(), at);\n")),

    /**
     * The Raft core uses a new membership configuration, but it is not persisted and is lost on
     * restart.
     */
    CONFIGURATION_NOT_STORED(
            member(
                    "loop/ApplyLoop.java",
                    "item.members() == null\n",
                    "item.members() == null || !applied.confState().isEmpty()\n")),

    /**
     * A removed member exits immediately, although members that have not applied the removal yet
     * still need its vote.
     */
    REMOVED_MEMBER_LEAVES_AT_ONCE(
            325, member("RemovalShutdown.java", "if (mostKnow()", "if (true || mostKnow()")),

    /** A removed leader keeps serving requests. */
    REMOVED_LEADER_GOES_ON(
            member("loop/ConsensusLoop.java", "leaving = true;\n            closeFence();\n", ""),
            member(
                    "RemovalShutdown.java",
                    "sinceNanos.compareAndSet(0, context.now() | 1)",
                    "false"));

    private final long firstSeed;
    private final List<Patch> patches;

    PatchedBug(Patch... patches) {
        this(1, patches);
    }

    PatchedBug(long firstSeed, Patch... patches) {
        this.firstSeed = firstSeed;
        this.patches = List.of(patches);
    }

    /** Returns the seed at which the search starts, which is known to expose the bug. */
    long firstSeed() {
        return firstSeed;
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

    private static Patch patch(String module, String file, String text, String replacement) {
        Path source = Path.of("..", module, "src/main/java/org/pdtoolkit", module).resolve(file);
        return new Patch(source, text, replacement);
    }
}
