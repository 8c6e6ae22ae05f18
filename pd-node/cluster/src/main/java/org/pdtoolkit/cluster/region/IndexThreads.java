package org.pdtoolkit.cluster.region;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.placement.cluster.IndexBuilders;

/** Builds region indexes on threads that exist only meanwhile. */
public final class IndexThreads implements IndexBuilders {
    public static final IndexThreads INSTANCE = new IndexThreads();

    private IndexThreads() {}

    @Override
    public void execute(Runnable build) {
        start(build);
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "region-index");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public int threads() {
        return Runtime.getRuntime().availableProcessors();
    }

    @Override
    public void runAll(List<Runnable> tasks) {
        CompletableFuture<?>[] others = new CompletableFuture<?>[tasks.size() - 1];
        Arrays.setAll(
                others, i -> CompletableFuture.runAsync(tasks.get(i + 1), IndexThreads::start));
        tasks.get(0).run();
        CompletableFuture.allOf(others).join();
    }
}
