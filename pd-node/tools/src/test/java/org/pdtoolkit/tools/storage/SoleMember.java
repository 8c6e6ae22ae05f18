package org.pdtoolkit.tools.storage;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.machine.KvLimits;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.loop.Environment;
import org.pdtoolkit.member.loop.Workers;
import org.pdtoolkit.member.peer.PeerHandler;
import org.pdtoolkit.member.peer.PeerIdentity;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.member.start.CompactionPolicy;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.member.start.StoreBounds;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.tests.support.Await;

/**
 * The only member of a cluster, with real files and threads but no ports. Its clock can skip to the
 * next check of its files.
 */
final class SoleMember implements AutoCloseable {
    private static final List<String> PEER_URLS = List.of("http://127.0.0.1:1");
    private static final ColdStart BOOTSTRAP =
            () -> new InitialCluster(Map.of("m1", PEER_URLS), "matrix");
    private static final Map<String, Map<String, String>> SMALL_FILES =
            Map.of(
                    "file", Map.of("segment-bytes", "8192", "rewrite-bytes", "4096"),
                    "h2", Map.of("journal-bytes", "65536", "cache-bytes", "1048576"));

    private final AtomicLong skippedNanos = new AtomicLong();
    private final AtomicInteger checks = new AtomicInteger();
    private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
    private final NodeRuntime runtime;

    /** Starts the member and waits until it leads, or throws its refusal. */
    SoleMember(Path directory, String backend, long snapshotCount, boolean force)
            throws IOException {
        runtime =
                NodeRuntime.open(
                        options(directory, backend, snapshotCount, force),
                        BOOTSTRAP,
                        fatal::add,
                        new Skipping());
        runtime.start();
        await("the election", () -> runtime.consensus().leading());
    }

    /** Takes the steps of force-new-cluster that precede the start of the threads. */
    static void openAndClose(Path directory, String backend) {
        NodeRuntime.open(options(directory, backend, 1, true), BOOTSTRAP, failure -> {}).close();
    }

    private static NodeOptions options(
            Path directory, String backend, long snapshotCount, boolean force) {
        RuntimeOptions numbers =
                new RuntimeOptions(
                        5,
                        1,
                        1_000,
                        true,
                        true,
                        snapshotCount,
                        snapshotCount,
                        1 << 20,
                        KvLimits.DEFAULT.txnOpsMax(),
                        CompactionPolicy.OFF,
                        0,
                        StoreBounds.NONE);
        return new NodeOptions(
                "m1",
                "{}",
                directory,
                new StorageChoice(backend, SMALL_FILES.get(backend)),
                List.of(),
                PEER_URLS,
                List.of("http://127.0.0.1:2"),
                ReconfigurationRules.DEFAULT,
                force,
                numbers,
                null);
    }

    NodeRuntime runtime() {
        return runtime;
    }

    Optional<String> damage() {
        return runtime.consensus().storageDamage();
    }

    /** Waits until the member asks for the end of its process, and returns the reason. */
    Throwable awaitExit() {
        Await.until("the exit", () -> !fatal.isEmpty());
        return fatal.remove(0);
    }

    /** Waits for more checks than a damaged member needs to exit. Fails if it exits. */
    void awaitRechecks() {
        int target = checks.get() + 4;
        await("further checks of the files", () -> checks.get() >= target);
    }

    void skipSeconds(int seconds) {
        skippedNanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    }

    static Bytes key(int number) {
        return Bytes.utf8("/app/" + number);
    }

    static Bytes value(int number) {
        return Bytes.utf8(("<value " + number + ">").repeat(60));
    }

    /** Returns whether the member acknowledges the write. */
    boolean put(int number) throws InterruptedException, TimeoutException {
        try {
            runtime.kv()
                    .put(Op.Put.of(key(number), value(number)))
                    .get(Await.SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException refused) {
            return false;
        }
    }

    /** Waits until the member has published itself, after which it writes nothing on its own. */
    void awaitReady() {
        CompletableFuture<Void> ready = runtime.ready();
        await(
                "the member's publication",
                () -> {
                    skippedNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
                    return ready.isDone();
                });
    }

    /** Returns how many of the first keys have their values. */
    int countKeys(int count) {
        int found = 0;
        for (int i = 0; i < count; i++) {
            KeyValue stored = runtime.machine().range(Op.Range.of(key(i))).first();
            if (stored != null && stored.value().equals(value(i))) {
                found++;
            }
        }
        return found;
    }

    /** Returns after a whole check of the files and the update of the mark, or after damage. */
    void awaitCheck() {
        int target = checks.get() + 2;
        await(
                "a check of the files",
                () -> {
                    skippedNanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
                    return checks.get() >= target || damage().isPresent();
                });
    }

    private void await(String what, BooleanSupplier condition) {
        Await.until(
                what,
                () -> {
                    assertTrue(fatal.isEmpty(), () -> "the member has exited: " + fatal);
                    return condition.getAsBoolean();
                });
    }

    @Override
    public void close() {
        runtime.close();
        assertTrue(fatal.isEmpty(), () -> "the member has exited: " + fatal);
    }

    private final class Skipping implements Environment {
        private final Environment real = Environment.real();

        @Override
        public long monotonicNanos() {
            return real.monotonicNanos() + skippedNanos.get();
        }

        @Override
        public long wallMillis() {
            return real.wallMillis();
        }

        @Override
        public long seed() {
            return real.seed();
        }

        /** Counts the checks of the real storage. */
        @Override
        public Storage openStorage(NodeOptions options) {
            Storage storage = real.openStorage(options);
            return (Storage)
                    Proxy.newProxyInstance(
                            Storage.class.getClassLoader(),
                            new Class<?>[] {Storage.class},
                            (proxy, method, arguments) -> {
                                if (method.getName().equals("verifyFilesInPlace")) {
                                    checks.incrementAndGet();
                                }
                                try {
                                    return method.invoke(storage, arguments);
                                } catch (InvocationTargetException e) {
                                    throw e.getCause();
                                }
                            });
        }

        @Override
        public PeerNetwork network(PeerIdentity self, PeerHandler handler, NodeOptions options) {
            return real.network(self, handler, options);
        }

        @Override
        public Workers workers() {
            return real.workers();
        }
    }
}
