package org.pdtoolkit.ctl.client;

import java.io.Closeable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs several GET requests concurrently, one thread each, so that the total time is that of the
 * slowest request.
 *
 * <p>Not thread-safe; use only on the thread that runs commands. Cancelling the command cancels all
 * requests.
 */
public final class ParallelReads implements Closeable {

    private final List<Read<?>> all = new ArrayList<>();

    /** Starts another read, such as one that streams. The result's {@code get} waits for it. */
    public <R> Supplier<R> add(PdClient client, Function<PdClient, R> task) {
        PdClient own = client.copyForThread();
        Read<R> read = new Read<>(() -> task.apply(own));
        all.add(read);
        return () -> {
            Cancellation.current().watch(this);
            return read.join();
        };
    }

    /**
     * Applies a function to all items concurrently and returns the results in order. The function
     * must create its own client. The first exception, in the order of the items, is rethrown.
     */
    public static <T, R> List<R> map(List<T> items, Function<T, R> function) {
        List<Read<R>> begun = new ArrayList<>();
        items.forEach(item -> begun.add(new Read<>(() -> function.apply(item))));
        Runnable cancel = () -> begun.forEach(read -> read.cancellation.cancel());
        Cancellation.current().watch(cancel::run);
        try {
            return begun.stream().map(Read::join).toList();
        } finally {
            cancel.run();
        }
    }

    /** Cancels the requests that are still pending. */
    @Override
    public void close() {
        all.forEach(read -> read.cancellation.cancel());
    }

    /** A task on its own thread, which the constructor starts. */
    private static final class Read<R> {
        private final Cancellation cancellation = new Cancellation();
        private final Thread thread;
        private R result;
        private RuntimeException failure;
        private Error error;

        Read(Supplier<R> task) {
            thread = new Thread(() -> run(task), "pdctl-read");
            thread.setDaemon(true);
            thread.start();
        }

        private void run(Supplier<R> task) {
            cancellation.enter();
            try {
                result = task.get();
            } catch (RuntimeException e) {
                failure = e;
            } catch (OutOfMemoryError | StackOverflowError e) {
                error = e;
            }
        }

        R join() {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CtlException(ExitCode.INTERRUPTED, "interrupted", "", e);
            }
            if (failure != null) {
                throw failure;
            }
            if (error != null) {
                throw error;
            }
            return result;
        }
    }
}
