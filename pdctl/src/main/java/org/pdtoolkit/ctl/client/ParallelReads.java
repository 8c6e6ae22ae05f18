package org.pdtoolkit.ctl.client;

import java.io.Closeable;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads at the same time, each on a thread of its own: who needs all answers waits for the slowest
 * one instead of for one after the other.
 *
 * <p>Thread: one that runs commands. Cancelling the command cancels all reads.
 */
final class ParallelReads implements Closeable {
    private final Map<String, Read> reads = new HashMap<>();

    /**
     * Asks at once.
     *
     * @param deeds what each path is asked for, as for {@link PdClient#get}
     */
    ParallelReads(PdClient client, Map<String, String> deeds) {
        deeds.forEach((path, what) -> reads.put(path, new Read(client.beside(), what, path)));
        reads.values().forEach(read -> read.thread.start());
    }

    /**
     * The JSON of an answer, when it has come.
     *
     * @throws CtlException as {@link PdClient#get} does
     */
    Object tree(String path) {
        Cancellation.current().watch(this);
        Read read = reads.get(path);
        try {
            read.thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted", "", e);
        }
        if (read.failure != null) {
            throw read.failure;
        }
        return Json.parse(read.body);
    }

    /** Breaks off what has not been answered. */
    @Override
    public void close() {
        reads.values().forEach(read -> read.cancellation.cancel());
    }

    /** Joining its thread makes the outcome visible. */
    private static final class Read {
        private final Cancellation cancellation = new Cancellation();
        private final Thread thread;
        private String body;
        private RuntimeException failure;

        Read(PdClient client, String what, String path) {
            thread = new Thread(() -> run(client, what, path), "pdctl-read");
            thread.setDaemon(true);
        }

        private void run(PdClient client, String what, String path) {
            cancellation.enter();
            try {
                body = client.get(what, path).body();
            } catch (RuntimeException e) {
                failure = e;
            }
        }
    }
}
