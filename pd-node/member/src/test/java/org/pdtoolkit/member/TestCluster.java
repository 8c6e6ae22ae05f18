package org.pdtoolkit.member;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.kv.machine.KvLimits;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.member.start.CompactionPolicy;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.member.start.StoreBounds;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.tests.support.Ports;

/** Runs members in this JVM with real loopback sockets, files and threads. */
final class TestCluster implements AutoCloseable {
    static final String TOKEN = "test-cluster";
    static final int REQUEST_BYTES_MAX = 64 << 10;

    /**
     * The interval between periodic corruption checks. It is longer than any test, so that only the
     * check after a restart runs.
     */
    private static final long CORRUPT_CHECK_MILLIS = 600_000;

    private final Path directory;
    private final RuntimeOptions numbers;
    private final Map<String, List<String>> urls = new LinkedHashMap<>();
    private final Map<String, List<String>> founders;
    private final Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
    private final Map<String, NodeRuntime> nodes = new LinkedHashMap<>();

    /** Election timeouts in ticks that override the default, by member name. */
    private final Map<String, Integer> electionTicks = new HashMap<>();

    private ReconfigurationRules reconfiguration = new ReconfigurationRules(false, 1);

    private long catchUpEntries = 5;
    private StoreBounds bounds = StoreBounds.NONE;

    final BlockingQueue<Throwable> fatal = new LinkedBlockingQueue<>();

    TestCluster(Path directory, int size, long snapshotCount) {
        this.directory = directory;
        numbers =
                new RuntimeOptions(
                        40,
                        1,
                        10,
                        true,
                        true,
                        snapshotCount,
                        catchUpEntries,
                        REQUEST_BYTES_MAX,
                        KvLimits.DEFAULT.txnOpsMax(),
                        CompactionPolicy.OFF,
                        CORRUPT_CHECK_MILLIS,
                        bounds);
        for (int i = 1; i <= size; i++) {
            reserve("m" + i);
        }
        founders = Map.copyOf(urls);
    }

    /** Reserves an address for a member that may start later, and returns its peer URLs. */
    List<String> reserve(String name) {
        InetSocketAddress address = Ports.address();
        addresses.put(name, address);
        urls.put(name, List.of("http://127.0.0.1:" + address.getPort()));
        return urls.get(name);
    }

    /** Makes a member advertise other URLs than it listens on, from its next start. */
    void advertise(String name, List<String> peerUrls) {
        urls.put(name, peerUrls);
    }

    /** Starts a member that has been added to the cluster. */
    NodeRuntime join(String name, MemberChanges.Changed added) throws BindException {
        long clusterId = nodes().get(0).raftClusterId();
        ColdStart coldStart =
                () -> new ColdStart.Joining(clusterId, added.member(), added.members());
        return start(name, coldStart);
    }

    /** Sets the limits on membership changes, effective from each member's next start. */
    void reconfiguration(ReconfigurationRules rules) {
        reconfiguration = rules;
    }

    static TestCluster started(Path directory) throws Exception {
        return started(directory, 10_000);
    }

    static TestCluster started(Path directory, long snapshotCount) throws Exception {
        TestCluster cluster = new TestCluster(directory, 3, snapshotCount);
        cluster.startAll();
        return cluster;
    }

    /**
     * Starts three members that keep their leader on a busy machine, for tests without elections.
     */
    static TestCluster steady(Path directory) throws Exception {
        TestCluster cluster = new TestCluster(directory, 3, 10_000);
        int ticks = Elections.SLOW_SECONDS * 1_000 / cluster.numbers.tickMillis();
        cluster.urls.keySet().forEach(name -> cluster.electionTicks(name, ticks));
        cluster.startAll();
        return cluster;
    }

    /** Overrides a member's election timeout, effective from its next start. */
    void electionTicks(String name, int ticks) {
        electionTicks.put(name, ticks);
    }

    /** Sets the limits of the log and the store, effective from each member's next start. */
    void limits(long catchUp, StoreBounds store) {
        catchUpEntries = catchUp;
        bounds = store;
    }

    private RuntimeOptions numbers(String name) {
        return new RuntimeOptions(
                numbers.tickMillis(),
                numbers.heartbeatTicks(),
                electionTicks.getOrDefault(name, numbers.electionTicks()),
                numbers.preVote(),
                numbers.earlyCampaign(),
                numbers.snapshotCount(),
                catchUpEntries,
                numbers.requestBytesMax(),
                numbers.txnOpsMax(),
                numbers.compaction(),
                numbers.corruptCheckMillis(),
                bounds);
    }

    RuntimeOptions numbers() {
        return numbers;
    }

    Path dataDir(String name) {
        return directory.resolve(name);
    }

    /** Starts a member with force-new-cluster. */
    NodeRuntime force(String name) throws BindException {
        ColdStart none =
                () -> {
                    throw new NodeStartException("nothing to start from");
                };
        return start(name, NodeRuntime.open(options(name, true), none, fatal::add));
    }

    NodeOptions options(String name) {
        return options(name, false);
    }

    private NodeOptions options(String name, boolean force) {
        return new NodeOptions(
                name,
                "{}",
                dataDir(name),
                StorageChoice.of("file"),
                List.of(addresses.get(name)),
                urls.get(name),
                List.of("http://client.of." + name + ":2379"),
                reconfiguration,
                force,
                numbers(name),
                null);
    }

    NodeRuntime open(String name, String token) {
        return NodeRuntime.open(options(name), () -> founding(token), fatal::add);
    }

    InitialCluster founding(String token) {
        return new InitialCluster(founders, token);
    }

    void startAll() throws Exception {
        for (String name : urls.keySet().stream().filter(founders::containsKey).toList()) {
            start(name);
        }
        settle();
    }

    NodeRuntime start(String name) throws BindException {
        return start(name, open(name, TOKEN));
    }

    NodeRuntime start(String name, ColdStart coldStart) throws BindException {
        return start(name, NodeRuntime.open(options(name), coldStart, fatal::add));
    }

    private NodeRuntime start(String name, NodeRuntime node) throws BindException {
        try {
            node.start();
        } catch (BindException | RuntimeException e) {
            node.close();
            throw e;
        }
        nodes.put(name, node);
        return node;
    }

    void stop(String name) {
        nodes.remove(name).close();
    }

    NodeRuntime node(String name) {
        return nodes.get(name);
    }

    List<NodeRuntime> nodes() {
        return new ArrayList<>(nodes.values());
    }

    String nameOf(NodeRuntime node) {
        return nodes.entrySet().stream()
                .filter(entry -> entry.getValue() == node)
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    /** Waits until a write sent to each running member has been committed by the leader. */
    void settle() throws Exception {
        await(() -> nodes().stream().allMatch(n -> n.peersUp() == nodes.size() - 1));
        for (NodeRuntime node : nodes()) {
            Await.until("a write through " + nameOf(node), () -> settled(node));
        }
    }

    private static boolean settled(NodeRuntime node) throws Exception {
        try {
            node.kv().put(Op.Put.of(Bytes.utf8("settled"), Bytes.EMPTY)).get(1, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    /** Returns the leader, once a quorum has confirmed it. */
    NodeRuntime leader() throws Exception {
        return Await.value(
                        "a leader",
                        () -> {
                            assertNobodyGaveUp();
                            return nodes().stream().filter(TestCluster::leads).findFirst();
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    static boolean leads(NodeRuntime node) {
        return node.consensus().leading()
                && node.consensus().fence().deadlineNanos() > System.nanoTime();
    }

    List<NodeRuntime> followers() throws Exception {
        NodeRuntime leader = leader();
        return nodes().stream().filter(n -> n != leader).toList();
    }

    private void assertNobodyGaveUp() {
        assertTrue(fatal.isEmpty(), () -> "a member gave up: " + fatal);
    }

    /** Waits until a condition holds, and fails at once if a member reports a fatal error. */
    void await(BooleanSupplier condition) {
        Await.until(
                "a state of the members",
                () -> {
                    if (condition.getAsBoolean()) {
                        return true;
                    }
                    assertNobodyGaveUp();
                    return false;
                });
    }

    /** Waits until a member reports a fatal error, and returns that error. */
    Throwable awaitFatal() throws InterruptedException {
        Throwable reason = fatal.poll(Await.SECONDS, TimeUnit.SECONDS);
        assertNotNull(reason, "no member gives up");
        fatal.add(reason);
        return reason;
    }

    static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(Await.SECONDS, TimeUnit.SECONDS);
    }

    static OpResult.Put put(NodeRuntime node, String key, String value) throws Exception {
        return get(node.kv().put(Op.Put.of(Bytes.utf8(key), Bytes.utf8(value))));
    }

    /** Returns the value from a linearizable read through the member, or {@code null}. */
    static String read(NodeRuntime node, String key) throws Exception {
        return value(get(node.kv().range(Op.Range.of(Bytes.utf8(key)))).first());
    }

    /** Returns the value from a local read on the member. */
    static String local(NodeRuntime node, String key) throws Exception {
        ReplicatedKv kv = node.kv();
        return value(get(kv.range(Op.Range.of(Bytes.utf8(key)).asSerializable())).first());
    }

    private static String value(KeyValue pair) {
        return pair == null ? null : pair.value().toUtf8();
    }

    static KvError error(CompletableFuture<?> future) throws Exception {
        try {
            Object result = get(future);
            return fail("an answer instead of an error: " + result);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof KvException refused) {
                return refused.error();
            }
            throw e;
        }
    }

    @Override
    public void close() {
        nodes().forEach(NodeRuntime::close);
        nodes.clear();
        assertNobodyGaveUp();
    }
}
