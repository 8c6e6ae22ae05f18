package org.pdtoolkit.tools.standby;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.tools.simulator.StoreSimulator;

/**
 * Warms up the JVM of a {@link Standby} with a cluster that is then discarded: two members on free
 * loopback ports, and simulated stores. It gets none of the real cluster's data or settings.
 */
final class TrialCluster {
    private static final Logger LOG = LogManager.getLogger(TrialCluster.class);
    private static final int MEMBERS = 2;
    private static final int STORES = 3;
    private static final int REGIONS = 30;
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(50);

    private TrialCluster() {}

    /**
     * Runs the cluster until its stores have joined. A failure only costs the warm-up.
     *
     * @param scratch the directory for the members' data
     */
    static void warmUp(Path scratch, Standby.Server server) {
        long start = System.nanoTime();

        FutureTask<Void> trial =
                new FutureTask<>(
                        () -> {
                            run(Files.createTempDirectory(scratch, "trial"), server);
                            return null;
                        });
        // The log must not name another cluster id, because pd-recover takes the id from there.
        server.muted().accept(trial);
        try {
            trial.get();
            LOG.info("warmed up: ms={}", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
        } catch (ExecutionException e) {
            LOG.warn(
                    "the warm-up failed, so this member will start more slowly: {}",
                    e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void run(Path directory, Standby.Server server) throws Exception {
        List<String> urls = freeUrls(2 * MEMBERS);
        List<String> initial = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            initial.add("trial" + i + "=" + urls.get(MEMBERS + i));
        }
        List<AutoCloseable> members = new ArrayList<>();
        try {
            for (int i = 0; i < MEMBERS; i++) {
                String[] flags = {
                    "--name=trial" + i,
                    "--data-dir=" + directory.resolve("trial" + i),
                    "--client-urls=" + urls.get(i),
                    "--peer-urls=" + urls.get(MEMBERS + i),
                    "--initial-cluster=" + String.join(",", initial)
                };
                if (!(ConfigLoader.load(flags, Map.of()) instanceof LoadResult.Start loaded)) {
                    throw new IOException("invalid flags " + List.of(flags));
                }
                members.add(server.member().apply(loaded.config()));
            }
            joinStores(urls.subList(0, MEMBERS));
        } finally {
            for (AutoCloseable member : members) {
                member.close();
            }
        }
    }

    private static void joinStores(List<String> urls) throws IOException {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        PrintStream silent =
                new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        try (StoreSimulator stores =
                StoreSimulator.start(urls, STORES, REGIONS, id -> {}, silent)) {
            while (!stores.hasJoined()) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException("timed out after " + LIMIT.toSeconds() + " s");
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }

    private static List<String> freeUrls(int count) throws IOException {
        Set<String> urls = new LinkedHashSet<>();
        while (urls.size() < count) {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
                urls.add("http://127.0.0.1:" + socket.getLocalPort());
            }
        }
        return List.copyOf(urls);
    }
}
