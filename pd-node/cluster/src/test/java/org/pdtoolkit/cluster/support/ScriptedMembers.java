package org.pdtoolkit.cluster.support;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.JoinRequest;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.kv.group.PeerStatus;

/**
 * A {@link MemberChanges} stub that supports only member removal, which it delegates to a callback
 * supplied by the test.
 */
public final class ScriptedMembers implements MemberChanges {
    private final LongPredicate removal;

    /**
     * @param removal removes a member by id, and returns false if the member does not exist
     */
    public ScriptedMembers(LongPredicate removal) {
        this.removal = removal;
    }

    @Override
    public CompletableFuture<Changed> remove(long id) {
        return removal.test(id)
                ? CompletableFuture.completedFuture(new Changed(null, List.of()))
                : CompletableFuture.failedFuture(new KvException(KvError.MEMBER_NOT_FOUND));
    }

    @Override
    public CompletableFuture<List<Member>> list(boolean linearizable) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Changed> add(List<String> peerUrls, boolean learner) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Changed> join(JoinRequest request) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<PeerStatus> peers() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void redirect(Map<Long, List<String>> peerUrls) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Changed> update(long id, List<String> peerUrls) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Changed> promote(long id) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> moveLeader(long target) {
        throw new UnsupportedOperationException();
    }
}
