package org.pdtoolkit.etcdapi.grpc;

import io.grpc.Channel;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.grpc.MemberChannels;
import org.pdtoolkit.net.work.Retry;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Gets an answer that only the Raft leader can give: here if this member leads, else from the
 * leader's client port. While there is no leader, or the one asked does not lead, it tries again
 * until the request timeout.
 *
 * <p>Thread: any; never blocks.
 */
final class LeaderCalls {
    private static final int PAUSE_MILLIS = 50;

    private final Consensus consensus;
    private final MemberChannels channels;
    private final Retry retry;

    LeaderCalls(
            Consensus consensus,
            MemberChannels channels,
            ScheduledExecutorService timer,
            Duration requestTimeout) {
        this.consensus = consensus;
        this.channels = channels;
        this.retry = new Retry(timer, PAUSE_MILLIS, requestTimeout.toMillis());
    }

    /**
     * @param here answers as leader; NOT_LEADER lets it be asked again
     * @param there asks the member behind the channel; repeating it must do no harm
     */
    <T> CompletableFuture<T> ask(
            Supplier<CompletableFuture<T>> here, Function<Channel, CompletableFuture<T>> there) {
        return new Call<>(here, there).start();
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
            return retry.ask(this::attempt)
                    .thenApply(answer -> answer.orElseThrow(() -> new KvException(lastReason)));
        }

        private CompletionStage<Optional<T>> attempt() {
            CompletableFuture<T> asked = null;
            try {
                asked = asked();
            } catch (IllegalArgumentException unusableUrl) {
                // As if it had none.
            }
            lastReason = asked == null ? KvError.NO_LEADER : KvError.TIMEOUT;
            return asked == null
                    ? Retry.again()
                    : asked.thenApply(Optional::of)
                            .exceptionallyCompose(
                                    failure ->
                                            passes(failure)
                                                    ? Retry.again()
                                                    : CompletableFuture.failedFuture(failure));
        }

        /** {@code null} while no member can be asked. */
        private CompletableFuture<T> asked() {
            long leader = consensus.leaderId();
            if (leader == consensus.memberId()) {
                return here.get();
            }
            for (Member member : consensus.members()) {
                if (member.id() == leader && !member.clientUrls().isEmpty()) {
                    List<String> urls = member.clientUrls();
                    return there.apply(channels.to(urls.get(0)));
                }
            }
            return null;
        }

        /** Whether another try may do better. */
        private static boolean passes(Throwable failure) {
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
}
