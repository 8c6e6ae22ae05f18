package org.pdtoolkit.etcdapi.grpc;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.work.Retry;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Runs a request on the Raft leader: locally if this member leads, otherwise through the leader's
 * client port. Retries until the request timeout while there is no leader or leadership has moved.
 *
 * <p>Thread-safe and non-blocking.
 */
final class LeaderCalls {
    private static final int PAUSE_MILLIS = 50;

    private final Consensus consensus;
    private final MemberConnections channels;
    private final Retry retry;

    LeaderCalls(
            Consensus consensus,
            MemberConnections channels,
            ScheduledExecutorService timer,
            Duration requestTimeout) {
        this.consensus = consensus;
        this.channels = channels;
        this.retry = new Retry(timer, PAUSE_MILLIS, requestTimeout.toMillis());
    }

    /**
     * Runs a request on the current leader.
     *
     * @param here handles the request locally; a NOT_LEADER failure causes a retry
     * @param there sends the request over the leader's channel; must be idempotent
     */
    <T> CompletableFuture<T> call(
            Supplier<CompletableFuture<T>> here, Function<Channel, CompletableFuture<T>> there) {
        return new Call<>(here, there).start();
    }

    /** Returns a channel to the leader, if that is another member and has a client URL. */
    Optional<Channel> otherLeader() {
        long leader = consensus.leaderId();
        return consensus.members().stream()
                .filter(member -> member.id() == leader && leader != consensus.memberId())
                .filter(member -> !member.clientUrls().isEmpty())
                .findFirst()
                .map(channels::to);
    }

    private final class Call<T> {
        private final Supplier<CompletableFuture<T>> here;
        private final Function<Channel, CompletableFuture<T>> there;
        private volatile KvError lastReason = KvError.NO_LEADER;

        Call(Supplier<CompletableFuture<T>> here, Function<Channel, CompletableFuture<T>> there) {
            this.here = here;
            this.there = there;
        }

        CompletableFuture<T> start() {
            return retry.call(this::attempt)
                    .thenApply(answer -> answer.orElseThrow(() -> new KvException(lastReason)));
        }

        private CompletionStage<Optional<T>> attempt() {
            CompletableFuture<T> asked = send();
            lastReason = asked == null ? KvError.NO_LEADER : KvError.TIMEOUT;
            return asked == null
                    ? Retry.again()
                    : asked.thenApply(Optional::of)
                            .exceptionallyCompose(failure ->
                                    isRetriable(failure)
                                            ? Retry.again()
                                            : CompletableFuture.failedFuture(failure));
        }

        /** Starts the request, or returns {@code null} if no leader with a client URL is known. */
        private CompletableFuture<T> send() {
            return consensus.leaderId() == consensus.memberId()
                    ? here.get()
                    : otherLeader().map(there).orElse(null);
        }

        /** Returns whether a retry may succeed. */
        private static boolean isRetriable(Throwable failure) {
            Throwable cause = KvException.unwrapped(failure);
            if (cause instanceof KvException refused) {
                return refused.error() == KvError.NOT_LEADER;
            }
            Status status = Status.fromThrowable(cause);
            return status.getCode() == Status.Code.UNAVAILABLE
                    || status.getCode() == Status.Code.DEADLINE_EXCEEDED
                    || ErrorCatalogue.ETCD_NOT_LEADER.text().equals(status.getDescription());
        }
    }

    /** Completes a future with the first response of a call, or with its failure. */
    static final class FirstResponse<T> implements StreamObserver<T> {
        private final CompletableFuture<T> future = new CompletableFuture<>();

        CompletableFuture<T> future() {
            return future;
        }

        @Override
        public void onNext(T value) {
            future.complete(value);
        }

        @Override
        public void onError(Throwable failure) {
            future.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            future.completeExceptionally(new KvException(KvError.NOT_LEADER));
        }
    }
}
