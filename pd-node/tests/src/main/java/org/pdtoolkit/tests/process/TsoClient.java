package org.pdtoolkit.tests.process;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/**
 * Requests timestamps continuously, one request at a time and across failovers, and records each
 * response.
 */
public final class TsoClient implements AutoCloseable {
    private static final int LOGICAL_BITS = 18;
    private static final int COUNT_MAX = 64;
    private static final long RETRY_NANOS = 60_000_000;
    private static final long EAGER_RETRY_NANOS = 20_000_000;

    /**
     * The pause between requests. Without it, the client and the leader would occupy a core that
     * restarting members need.
     */
    private static final long PAUSE_NANOS = 8_000_000;

    private static final long EAGER_PAUSE_NANOS = 1_000_000;

    private final PdEndpoints endpoints;

    /** The datacentre for local timestamps, or empty for global timestamps. */
    private final String datacentre;

    private final int countMax;
    private final TsoHistory history = new TsoHistory();
    private final SplittableRandom random;
    private final Thread thread;
    private long pauseNanos = PAUSE_NANOS;
    private long retryNanos = RETRY_NANOS;
    private volatile boolean running = true;
    private volatile int answered;
    private volatile String lastError = "none";

    public TsoClient(PdEndpoints endpoints, long seed) {
        this(endpoints, seed, COUNT_MAX);
    }

    /** Creates a client that requests up to {@code countMax} timestamps at a time. */
    public TsoClient(PdEndpoints endpoints, long seed, int countMax) {
        this(endpoints, seed, countMax, "");
    }

    /** Creates a client that requests one local timestamp of a datacentre at a time. */
    public TsoClient(PdEndpoints endpoints, long seed, String datacentre) {
        this(endpoints, seed, 1, datacentre);
    }

    private TsoClient(PdEndpoints endpoints, long seed, int countMax, String datacentre) {
        this.countMax = countMax;
        this.datacentre = datacentre;
        this.endpoints = endpoints;
        this.random = new SplittableRandom(seed);
        this.thread = new Thread(this::run, "tso-client-" + seed);
    }

    /**
     * Raises the request rate enough to measure TSO downtime. Call this before starting the client.
     */
    public TsoClient eager() {
        pauseNanos = EAGER_PAUSE_NANOS;
        retryNanos = EAGER_RETRY_NANOS;
        return this;
    }

    public TsoClient start() {
        thread.start();
        return this;
    }

    /** Returns the number of responses so far. Thread-safe. */
    public int answered() {
        return answered;
    }

    /** Waits until every client has received {@code answers} more responses. */
    public static void awaitMore(List<TsoClient> clients, int answers, Duration timeout) {
        int[] goals = clients.stream().mapToInt(client -> client.answered + answers).toArray();
        for (int i = 0; i < goals.length; i++) {
            TsoClient client = clients.get(i);
            int goal = goals[i];
            Await.until(
                    "timestamps, last error " + client.lastError,
                    timeout,
                    () -> client.answered >= goal);
        }
    }

    public String lastError() {
        return lastError;
    }

    /** Returns the received timestamps. The history is complete after {@link #close}. */
    public TsoHistory history() {
        return history;
    }

    /**
     * Runs the request loop. When an established TSO stream fails, it looks up the leader again
     * immediately, as PD's client does.
     */
    private void run() {
        long cluster = 0;
        while (running) {
            Optional<String> leader =
                    datacentre.isEmpty()
                            ? endpoints.leaderUrl()
                            : endpoints.allocatorUrl(datacentre);
            cluster = cluster == 0 ? endpoints.clusterId() : cluster;
            int before = answered;
            if (leader.isPresent() && cluster != 0) {
                useStream(leader.get(), cluster);
            }
            if (answered == before) {
                endpoints.pause(retryNanos);
            }
        }
    }

    /** A response, or the failure that ended the stream. */
    private record Answer(TsoResponse response, Throwable failure) {}

    private void useStream(String url, long cluster) {
        ManagedChannel channel = endpoints.channel(url);
        BlockingQueue<Answer> answers = new ArrayBlockingQueue<>(16);
        StreamObserver<TsoRequest> requests = PDGrpc.newStub(channel).tso(new Receiver(answers));
        RequestHeader header = RequestHeader.newBuilder().setClusterId(cluster).build();
        try {
            while (running) {
                int count = 1 + random.nextInt(countMax);
                long start = System.nanoTime();
                requests.onNext(
                        TsoRequest.newBuilder()
                                .setHeader(header)
                                .setCount(count)
                                .setDcLocation(datacentre)
                                .build());
                Answer answer = answers.poll(endpoints.loadTimeoutMillis(), TimeUnit.MILLISECONDS);
                long end = System.nanoTime();
                if (answer == null || answer.failure() != null) {
                    lastError = answer == null ? "no response" : answer.failure().toString();
                    endpoints.failures().onFailure("a timestamp request", start, lastError);
                    break;
                }
                record(answer.response(), count, start, end);
                endpoints.pause(pauseNanos);
            }
        } catch (InterruptedException e) {
            running = false;
        } catch (IllegalStateException e) {
            // The stream closed between two requests. The cause is in the queue, and the next
            // request reports it.
            lastError = e.toString();
        } finally {
            requests.onError(Status.CANCELLED.asRuntimeException());
            channel.resetConnectBackoff();
        }
    }

    private void record(TsoResponse response, int count, long start, long end) {
        if (response.getCount() != count) {
            throw new AssertionError("asked for " + count + ", got " + response);
        }
        long physical = response.getTimestamp().getPhysical();
        long last = (physical << LOGICAL_BITS) + response.getTimestamp().getLogical();
        history.add(start, end, last - count + 1, last);
        answered = history.size();
    }

    private static final class Receiver implements StreamObserver<TsoResponse> {
        private final BlockingQueue<Answer> answers;

        Receiver(BlockingQueue<Answer> answers) {
            this.answers = answers;
        }

        @Override
        public void onNext(TsoResponse response) {
            answers.add(new Answer(response, null));
        }

        @Override
        public void onError(Throwable failure) {
            answers.offer(new Answer(null, failure));
        }

        @Override
        public void onCompleted() {
            answers.offer(new Answer(null, new IllegalStateException("stream completed")));
        }
    }

    @Override
    public void close() {
        running = false;
        try {
            thread.join(endpoints.loadTimeoutMillis() + TimeUnit.SECONDS.toMillis(10));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
