package org.pdtoolkit.ctl.client;

import java.io.Closeable;
import java.util.HashMap;
import java.util.Map;

/**
 * Runs several GET requests concurrently, one thread each, so that the total time is that of the
 * slowest request.
 *
 * <p>Not thread-safe; use only on the thread that runs commands. Cancelling the command cancels all
 * requests.
 */
final class ParallelReads implements Closeable {
    private final Map<String, Read> reads = new HashMap<>();

    /**
     * Starts all requests.
     *
     * @param actions maps each request path to its description for error messages, such as "get the
     *     stores"
     */
    ParallelReads(PdClient client, Map<String, String> actions) {
        actions.forEach(
                (path, what) -> reads.put(path, new Read(client.copyForThread(), what, path)));
        reads.values().forEach(read -> read.thread.start());
    }

    /**
     * Waits for the response of a path and returns its JSON.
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

    /** Cancels the requests that are still pending. */
    @Override
    public void close() {
        reads.values().forEach(read -> read.cancellation.cancel());
    }

    /** One request. Its result is safe to read after its thread has been joined. */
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
