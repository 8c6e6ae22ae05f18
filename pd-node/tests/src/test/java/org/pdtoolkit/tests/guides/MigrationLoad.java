package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.process.TsoClient;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.etcdserverpb.Compare;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrantRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseKeepAliveRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseKeepAliveResponse;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.etcdserverpb.RequestOp;
import org.pdtoolkit.wire.etcdserverpb.TxnRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchCreateRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchGrpc;
import org.pdtoolkit.wire.etcdserverpb.WatchRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchResponse;
import org.pdtoolkit.wire.mvccpb.Event;
import org.pdtoolkit.wire.mvccpb.KeyValue;
import org.pdtoolkit.wire.pdpb.AllocIDRequest;
import org.pdtoolkit.wire.pdpb.GetRegionRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;

/**
 * The clients that run through a migration: timestamps, ids, bank transfers as etcd transactions, a
 * watch, a lease, and a new client that looks up routes. Each retries on the next member, as etcd's
 * and PD's clients do.
 *
 * <p>Every transfer also increments a sequence key. A lost transfer would therefore make a later
 * one repeat its number, and a missed event would leave a gap in the numbers that the watch sees.
 */
final class MigrationLoad implements AutoCloseable {
    private static final int ACCOUNTS = 10;
    private static final int BALANCE = 1_000;
    private static final int LEASE_SECONDS = 45;
    private static final int CALL_SECONDS = 1;
    private static final int SAMPLE_KEYS = 12;
    private static final ByteString SEQUENCE = ByteString.copyFromUtf8("/bank/sequence");
    private static final ByteString SESSION = ByteString.copyFromUtf8("/session");

    private interface Step {
        void run(ManagedChannel channel)
                throws StatusException, InterruptedException, TimeoutException;
    }

    private final PdEndpoints endpoints;
    private final TsoClient timestamps;
    private final RequestHeader header;
    private final long lease;
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final Queue<Long> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<Long> watched = new ConcurrentLinkedQueue<>();
    private final List<Long> commitNanos = new CopyOnWriteArrayList<>();
    private final List<Long> routedNanos = new CopyOnWriteArrayList<>();
    private final List<ByteString> sampleKeys = new ArrayList<>();
    private final AtomicLong lastId = new AtomicLong();
    private final AtomicLong renewals = new AtomicLong();
    private final Random random = new Random(1);
    private volatile long watchedRevision;
    private volatile boolean running = true;

    /** The start keys are those of all regions, in hex. */
    MigrationLoad(List<String> urls, Optional<TlsFiles> tls, List<String> startKeys) {
        for (int i = 0; i < SAMPLE_KEYS; i++) {
            sampleKeys.add(
                    ByteString.fromHex(
                            startKeys.get(i * (startKeys.size() - 1) / (SAMPLE_KEYS - 1))));
        }
        endpoints = new PdEndpoints(urls, tls);
        Await.until("a cluster id", () -> endpoints.clusterId() != 0);
        header = RequestHeader.newBuilder().setClusterId(endpoints.clusterId()).build();
        ManagedChannel channel = endpoints.channel(urls.get(0));
        lease =
                LeaseGrpc.newBlockingStub(channel)
                        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build())
                        .getID();
        TxnRequest.Builder open = TxnRequest.newBuilder().addSuccess(put(SEQUENCE, 0));
        open.addSuccessBuilder().getRequestPutBuilder().setKey(SESSION).setLease(lease);
        for (int i = 0; i < ACCOUNTS; i++) {
            open.addSuccess(put(ByteString.copyFromUtf8("/bank/account" + i), BALANCE));
        }
        watchedRevision =
                KVGrpc.newBlockingStub(channel).txn(open.build()).getHeader().getRevision();
        timestamps = new TsoClient(endpoints, 1).start();
        for (int member = 0; member < urls.size(); member++) {
            repeat(member, 50, this::transfer);
        }
        repeat(0, 50, this::allocateId);
        repeat(0, 50, this::route);
        repeat(1, 50, this::watch);
        repeat(2, 1_000, this::renew);
    }

    private void repeat(int firstMember, long pauseMillis, Step step) {
        Thread thread =
                new Thread(() -> {
                    for (int member = firstMember; running; ) {
                        ManagedChannel channel =
                                endpoints.channel(
                                        endpoints.urls().get(member % endpoints.urls().size()));
                        try {
                            step.run(channel);
                        } catch (StatusRuntimeException
                                | StatusException
                                | TimeoutException
                                | InterruptedException e) {
                            channel.resetConnectBackoff();
                            member++;
                        }
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
                    }
                });
        thread.setUncaughtExceptionHandler((ended, failure) -> failures.add(failure));
        threads.add(thread);
        thread.start();
    }

    private static KVGrpc.KVBlockingStub kv(ManagedChannel channel) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    private static RequestOp put(ByteString key, long value) {
        return RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder()
                                .setKey(key)
                                .setValue(ByteString.copyFromUtf8(Long.toString(value))))
                .build();
    }

    private static long value(KeyValue pair) {
        return Long.parseLong(pair.getValue().toStringUtf8());
    }

    private void transfer(ManagedChannel channel) {
        List<KeyValue> bank =
                kv(channel)
                        .range(
                                RangeRequest.newBuilder()
                                        .setKey(ByteString.copyFromUtf8("/bank/"))
                                        .setRangeEnd(ByteString.copyFromUtf8("/bank0"))
                                        .build())
                        .getKvsList();
        assertEquals(
                ACCOUNTS * BALANCE,
                bank.stream().limit(ACCOUNTS).mapToLong(MigrationLoad::value).sum());
        KeyValue sequence = bank.get(ACCOUNTS);
        int first = random.nextInt(ACCOUNTS);
        KeyValue from = bank.get(first);
        KeyValue to = bank.get((first + random.nextInt(1, ACCOUNTS)) % ACCOUNTS);
        int amount = random.nextInt(1, 100);
        TxnRequest txn =
                TxnRequest.newBuilder()
                        .addCompare(
                                Compare.newBuilder()
                                        .setKey(SEQUENCE)
                                        .setTarget(Compare.CompareTarget.MOD)
                                        .setModRevision(sequence.getModRevision()))
                        .addSuccess(put(from.getKey(), value(from) - amount))
                        .addSuccess(put(to.getKey(), value(to) + amount))
                        .addSuccess(put(SEQUENCE, value(sequence) + 1))
                        .build();
        if (kv(channel).txn(txn).getSucceeded()) {
            acknowledged.add(value(sequence) + 1);
            commitNanos.add(System.nanoTime());
        }
    }

    private void allocateId(ManagedChannel channel) throws TimeoutException {
        long id =
                PDGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                        .allocID(AllocIDRequest.newBuilder().setHeader(header).setCount(20).build())
                        .getId();
        if (id == 0) {
            throw new TimeoutException("not the leader");
        }
        assertTrue(id > lastId.getAndSet(id), "the id " + id + " did not go up");
    }

    /** Looks up keys from the first to the last region, like a client without cached routes. */
    private void route(ManagedChannel channel) throws TimeoutException {
        for (ByteString key : sampleKeys) {
            GetRegionRequest request =
                    GetRegionRequest.newBuilder().setHeader(header).setRegionKey(key).build();
            if (PDGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                            .getRegion(request)
                            .getLeader()
                            .getId()
                    == 0) {
                throw new TimeoutException("no route");
            }
        }
        routedNanos.add(System.nanoTime());
    }

    /** Resumes the watch after the last event, and follows it until the connection fails. */
    private void watch(ManagedChannel channel) throws StatusException, InterruptedException {
        BlockingClientCall<WatchRequest, WatchResponse> call =
                WatchGrpc.newBlockingV2Stub(channel).watch();
        call.write(
                WatchRequest.newBuilder()
                        .setCreateRequest(
                                WatchCreateRequest.newBuilder()
                                        .setKey(SEQUENCE)
                                        .setStartRevision(watchedRevision + 1))
                        .build());
        for (WatchResponse response = call.read(); response != null; response = call.read()) {
            assertEquals(0, response.getCompactRevision(), "the watch's history was compacted");
            for (Event event : response.getEventsList()) {
                watched.add(value(event.getKv()));
                watchedRevision = event.getKv().getModRevision();
            }
        }
    }

    private void renew(ManagedChannel channel) throws StatusException, InterruptedException {
        BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call =
                LeaseGrpc.newBlockingV2Stub(channel)
                        .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                        .leaseKeepAlive();
        call.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        call.halfClose();
        LeaseKeepAliveResponse response = call.read();
        if (response != null) {
            assertEquals(LEASE_SECONDS, response.getTTL(), "the lease has expired");
            RangeRequest session = RangeRequest.newBuilder().setKey(SESSION).build();
            assertEquals(lease, kv(channel).range(session).getKvs(0).getLease());
            renewals.incrementAndGet();
        }
    }

    /** Waits until every client has succeeded again. */
    void awaitProgress() {
        int transfers = acknowledged.size();
        long id = lastId.get();
        long renewed = renewals.get();
        int routed = routedNanos.size();
        Await.until(
                "progress of all clients",
                () -> {
                    assertEquals(List.of(), List.copyOf(failures));
                    return acknowledged.size() > transfers + 20
                            && watched.size() > transfers + 20
                            && lastId.get() > id
                            && routedNanos.size() > routed
                            && renewals.get() > renewed;
                });
        TsoClient.awaitMore(List.of(timestamps), 20, Await.LIMIT);
    }

    /** Stops the clients, checks their histories, and returns a summary. */
    String finish() {
        awaitProgress();
        long last = acknowledged.stream().mapToLong(Long::longValue).max().orElseThrow();
        Await.until("the last event", () -> watched.contains(last));
        close();
        assertEquals(List.of(), List.copyOf(failures));
        assertEquals(
                acknowledged.size(),
                acknowledged.stream().distinct().count(),
                "an acknowledged transfer was lost");
        assertEquals(
                LongStream.rangeClosed(1, watched.size()).boxed().toList(), List.copyOf(watched));
        assertEquals(List.of(), TsoHistory.violations(List.of(timestamps.history())));
        return acknowledged.size()
                + " transfers, "
                + watched.size()
                + " events, "
                + timestamps.history().size()
                + " timestamp requests, ids up to "
                + lastId;
    }

    /** Returns the longest time without a timestamp in an interval. Call after {@link #finish}. */
    long timestampPauseMillis(long fromNanos, long untilNanos) {
        return timestamps.history().longestGapNanos(fromNanos, untilNanos) / 1_000_000;
    }

    /** Returns the longest time without a committed transfer in an interval. */
    long writePauseMillis(long fromNanos, long untilNanos) {
        return longestGapMillis(commitNanos, fromNanos, untilNanos);
    }

    /** Returns the longest time in an interval during which a new client lacked a route. */
    long routePauseMillis(long fromNanos, long untilNanos) {
        return longestGapMillis(routedNanos, fromNanos, untilNanos);
    }

    private static long longestGapMillis(List<Long> nanos, long fromNanos, long untilNanos) {
        List<Long> times = nanos.stream().sorted().toList();
        long longest = 0;
        for (int i = 1; i < times.size(); i++) {
            if (times.get(i) > fromNanos && times.get(i - 1) < untilNanos) {
                longest = Math.max(longest, times.get(i) - times.get(i - 1));
            }
        }
        return longest / 1_000_000;
    }

    @Override
    public void close() {
        running = false;
        timestamps.close();
        endpoints.close();
        for (Thread thread : threads) {
            try {
                thread.join(Await.LIMIT.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
