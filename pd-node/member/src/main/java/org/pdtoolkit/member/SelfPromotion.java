package org.pdtoolkit.member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.JoinIds;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.kv.group.PeerStatus;
import org.pdtoolkit.member.loop.NodeContext;
import org.pdtoolkit.member.start.JoinState;
import org.pdtoolkit.member.start.RepairState;

/**
 * Completes {@code --join} and {@code pd-node storage repair}, which both add the node as a
 * learner. Requests the promotion until the leader grants it, then deletes their state files. A
 * learner that an administrator added is never promoted.
 *
 * <p>Each request follows a linearizable read, which shows that the leader and this member reach
 * each other and that this member has caught up.
 *
 * <p>Thread-safe.
 */
final class SelfPromotion {
    private static final Logger LOG = LogManager.getLogger(SelfPromotion.class);
    private static final long LOG_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final NodeContext context;
    private final long self;
    private final MemberChanges changes;
    private final boolean wantsVote;
    private final List<Path> stateFiles = new ArrayList<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private volatile boolean requesting;
    private volatile long nextLogNanos;

    SelfPromotion(NodeContext context, Path dataDir, long self, MemberChanges changes) {
        this.context = context;
        this.self = self;
        this.changes = changes;
        Optional<RepairState> repair =
                RepairState.requireStartable(dataDir)
                        .filter(state -> state.phase() == RepairState.Phase.JOINING);
        repair.ifPresent(state -> stateFiles.add(dataDir.resolve(RepairState.FILE)));
        // A cluster of an earlier version assigns an ordinary id, which only the file identifies.
        boolean joining = JoinState.read(dataDir) == self;
        if (joining) {
            stateFiles.add(dataDir.resolve(JoinState.FILE));
        }
        wantsVote = repair.map(RepairState::voter).orElse(joining || JoinIds.matches(self));
        nextLogNanos = context.now() + LOG_PAUSE_NANOS;
        if (!wantsVote && stateFiles.isEmpty()) {
            done.complete(null);
        }
    }

    /** Completes when this member has the role that it was added for. */
    CompletableFuture<Void> done() {
        return done;
    }

    /** Takes the next step on the apply thread, which may block on files. */
    void poll(Consumer<Runnable> applyThread) {
        if (!done.isDone()) {
            applyThread.accept(this::step);
        }
    }

    private void step() {
        List<PeerStatus> peers = changes.peers();
        Member member = own(peers.stream().map(PeerStatus::member).toList());
        if (done.isDone() || requesting || member == null || member.name().isEmpty()) {
            return;
        }
        if (!wantsVote || !member.learner()) {
            finish(member);
            return;
        }
        Optional<String> obstacle = obstacle(member, peers);
        if (obstacle.isPresent()) {
            logWaiting(obstacle.get());
            return;
        }
        requesting = true;
        changes.list(true)
                .thenCompose(current ->
                        namesake(member, current).isPresent()
                                ? CompletableFuture.completedFuture(null)
                                : changes.promote(self))
                .whenComplete((changed, failure) -> {
                    if (failure != null) {
                        logWaiting(KvException.unwrapped(failure).getMessage());
                    }
                    requesting = false;
                });
    }

    private Member own(List<Member> members) {
        return members.stream().filter(member -> member.id() == self).findFirst().orElse(null);
    }

    /** Returns why this member must not become a voter now, or empty. */
    private static Optional<String> obstacle(Member member, List<PeerStatus> peers) {
        List<PeerStatus> voters = peers.stream().filter(peer -> !peer.member().learner()).toList();
        List<String> unlinked =
                voters.stream()
                        .filter(peer -> !peer.isLinked())
                        .map(peer -> peer.member().name() + " at " + peer.member().peerUrls())
                        .toList();
        int quorum = (voters.size() + 1) / 2 + 1;
        if (voters.size() - unlinked.size() + 1 < quorum) {
            return Optional.of("no connection in both directions with " + unlinked);
        }
        return namesake(member, peers.stream().map(PeerStatus::member).toList())
                .map(other ->
                        "member %x has the same name; restart with another --name"
                                .formatted(other.id()));
    }

    /** Returns the member with a better claim to the name, if two joined with it at once. */
    private static Optional<Member> namesake(Member member, List<Member> members) {
        return members.stream()
                .filter(other -> other.id() != member.id() && other.name().equals(member.name()))
                .filter(other -> !other.learner() || other.id() < member.id())
                .findFirst();
    }

    private void logWaiting(String reason) {
        if (context.now() - nextLogNanos >= 0) {
            nextLogNanos = context.now() + LOG_PAUSE_NANOS;
            LOG.warn("this member is still a learner, retrying the promotion: {}", reason);
        }
    }

    private void finish(Member member) {
        if (!stateFiles.isEmpty()) {
            LOG.info("joined the cluster as a {}", member.learner() ? "learner" : "voter");
        }
        for (Path file : stateFiles) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                LOG.warn("cannot delete {}; the next start retries: {}", file, e.toString());
            }
        }
        done.complete(null);
    }
}
