package org.pdtoolkit.net.support;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Fence;
import org.pdtoolkit.kv.group.Member;

/** A stub {@link Consensus} whose state is set by the test. */
public final class FixedConsensus implements Consensus {
    public volatile long leaderId = -1;
    public volatile List<Member> members =
            List.of(
                    new Member(
                            -1,
                            "pd1",
                            List.of("http://127.0.0.1:2390"),
                            List.of("http://127.0.0.1:2389"),
                            false));

    public volatile boolean catchingUp;

    @Override
    public boolean isCatchingUp() {
        return catchingUp;
    }

    @Override
    public long memberId() {
        return -1;
    }

    @Override
    public long leaderId() {
        return leaderId;
    }

    @Override
    public long term() {
        return 7;
    }

    @Override
    public long leaderChanges() {
        return 3;
    }

    @Override
    public boolean leading() {
        return leaderId == memberId();
    }

    @Override
    public Fence fence() {
        return Fence.ONLY_VOTER;
    }

    @Override
    public long diskDeadlineNanos() {
        return Long.MAX_VALUE;
    }

    @Override
    public List<Member> members() {
        return members;
    }

    @Override
    public CompletableFuture<Void> transferLeader(long target) {
        return CompletableFuture.completedFuture(null);
    }
}
