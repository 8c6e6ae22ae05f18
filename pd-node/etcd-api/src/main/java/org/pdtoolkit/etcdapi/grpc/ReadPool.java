package org.pdtoolkit.etcdapi.grpc;

import io.grpc.Context;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.net.work.BackgroundPool;

/**
 * Runs multi-key reads on a thread pool, off the apply thread and the event loops, because they can
 * be long and may wait for the disk. A single-key read skips the pool: it runs on the thread that
 * completes its ReadIndex wait.
 *
 * <p>Thread-safe. The futures of multi-key reads complete on the pool.
 */
final class ReadPool implements AutoCloseable {
    private static final int QUEUE_MAX = 4_096;

    private final EtcdKv kv;
    private final BackgroundPool threads;

    ReadPool(EtcdKv kv) {
        this(kv, new BackgroundPool("etcd-read", BackgroundPool.halfOfProcessors(2), QUEUE_MAX));
    }

    private ReadPool(EtcdKv kv, BackgroundPool threads) {
        this.kv = kv;
        this.threads = threads;
    }

    /**
     * Returns a {@code ReadPool} that shares this pool's threads but reads from {@code other}, such
     * as the same store with another caller's permissions.
     */
    ReadPool of(EtcdKv other) {
        return new ReadPool(other, threads);
    }

    CompletableFuture<OpResult.Range> range(Op.Range range) {
        if (range.range().key().isEmpty()) {
            // Validate before waiting for ReadIndex, so that a bad request fails even without a
            // quorum.
            return CompletableFuture.failedFuture(new KvException(KvError.KEY_EMPTY));
        }
        if (range.range().isSingle()) {
            return kv.range(range);
        }
        CompletableFuture<OpResult.Range> answer = new CompletableFuture<>();
        if (range.serializable()) {
            execute(Context.current().wrap(() -> relay(kv.range(range), answer)), answer);
        } else {
            Runnable read =
                    Context.current().wrap(() -> relay(kv.range(range.asSerializable()), answer));
            kv.barrier()
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            answer.completeExceptionally(failure);
                        } else {
                            execute(read, answer);
                        }
                    });
        }
        return answer;
    }

    /** Runs {@code read}. The future fails if the queue is full or {@code read} throws. */
    void execute(Runnable read, CompletableFuture<?> answer) {
        threads.execute(read, answer);
    }

    private static <T> void relay(CompletableFuture<T> from, CompletableFuture<T> to) {
        from.whenComplete((value, failure) -> {
            if (failure != null) {
                to.completeExceptionally(failure);
            } else {
                to.complete(value);
            }
        });
    }

    @Override
    public void close() {
        threads.drain();
    }
}
