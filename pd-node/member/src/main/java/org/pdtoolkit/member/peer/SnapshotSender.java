package org.pdtoolkit.member.peer;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import javax.net.ssl.SSLSocketFactory;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.member.peer.PeerTraffic.Count;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.units.Backoff;

/** Sends snapshots one at a time, each on its own connection. */
final class SnapshotSender {
    private static final Logger LOG = LogManager.getLogger(SnapshotSender.class);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(250);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    private final PeerHandler handler;
    private final LongFunction<Hello> greeting;
    private final SSLSocketFactory tls;
    private final int patienceMillis;
    private final ScheduledExecutorService clock;
    private final PeerTraffic traffic;
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(new DefaultThreadFactory("snapshot-out", true));
    private final Set<PeerCall> calls = ConcurrentHashMap.newKeySet();

    /** The peers whose last transfer failed. Accessed only on {@link #thread}. */
    private final Map<Long, Backoff> failing = new HashMap<>();

    private volatile boolean closed;

    /**
     * @param greeting creates the HELLO frame to send to the given member id
     * @param tls the TLS socket factory, or {@code null} for plaintext
     * @param patienceMillis timeout for each step of a transfer
     * @param clock the scheduler that runs the checks for stalled writes
     */
    SnapshotSender(
            PeerHandler handler,
            LongFunction<Hello> greeting,
            SSLSocketFactory tls,
            int patienceMillis,
            ScheduledExecutorService clock,
            PeerTraffic traffic) {
        this.handler = handler;
        this.greeting = greeting;
        this.tls = tls;
        this.patienceMillis = patienceMillis;
        this.clock = clock;
        this.traffic = traffic;
    }

    /**
     * Sends the snapshot for {@code message} and reports the result to the handler.
     *
     * @param urls the peer's URLs; the first that responds is used
     */
    void send(Message message, List<URI> urls) {
        thread.execute(() -> handler.onSnapshotSent(message.to(), attempt(message, urls)));
    }

    /**
     * Sends the snapshot, or fails at once during the pause after a failure. Raft asks again after
     * each heartbeat response.
     */
    private boolean attempt(Message message, List<URI> urls) {
        Backoff backoff =
                failing.computeIfAbsent(
                        message.to(),
                        peer -> new Backoff(FIRST_PAUSE.toNanos(), LONGEST_PAUSE.toNanos()));
        if (!backoff.isDue(System.nanoTime())) {
            return false;
        }
        if (deliver(message, urls)) {
            failing.remove(message.to());
            return true;
        }
        backoff.onFailure(System.nanoTime());
        return false;
    }

    private boolean deliver(Message message, List<URI> urls) {
        long started = System.nanoTime();
        try (PeerHandler.SnapshotSource source = handler.openSnapshot();
                WatchedCall watched = connect(message.to(), urls)) {
            PeerCall call = watched.call;
            Message actual = message.toBuilder().snapshot(source.snapshot()).build();
            call.send(PeerFrame.Type.MESSAGE, out -> MessageCodec.encode(actual, out));
            long bytes = 0;
            for (byte[] piece = source.next(); piece != null; piece = source.next()) {
                byte[] content = piece;
                bytes += content.length;
                call.send(PeerFrame.Type.CHUNK, out -> out.writeBytes(content));
                traffic.add(message.to(), Count.SENT_BYTES, content.length);
            }
            call.send(PeerFrame.Type.END, out -> {});
            call.flush();
            call.receive(PeerFrame.Type.ACCEPTED);
            traffic.onSnapshotSent(message.to(), System.nanoTime() - started);
            LOG.info(
                    "snapshot sent: peer={} index={} bytes={} took_ms={}",
                    handler.nameOf(message.to()),
                    source.snapshot().index(),
                    bytes,
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started));
            return true;
        } catch (IOException | RuntimeException e) {
            traffic.add(message.to(), Count.SNAPSHOT_SEND_FAILURES, 1);
            LOG.warn(
                    "failed to send a snapshot: peer={} cause=\"{}\"",
                    handler.nameOf(message.to()),
                    e.toString());
            return false;
        }
    }

    /** Connects to the peer and completes the handshake. */
    private WatchedCall connect(long peer, List<URI> urls) throws IOException {
        List<String> causes = new ArrayList<>();
        for (URI url : urls) {
            WatchedCall watched = null;
            try {
                watched = new WatchedCall(PeerCall.connect(url, tls, patienceMillis));
                watched.call.open(greeting.apply(peer), handler, url);
                return watched;
            } catch (IOException e) {
                causes.add(url + ": " + e.getMessage());
                if (watched != null) {
                    watched.close();
                }
            }
        }
        throw new IOException(String.join("; ", causes));
    }

    /**
     * Aborts a connection whose write stalls, for example on a paused peer. Java sockets have no
     * write timeout.
     */
    private final class WatchedCall implements AutoCloseable {
        private final PeerCall call;
        private final Future<?> check;

        WatchedCall(PeerCall call) {
            this.call = call;
            calls.add(call);
            if (closed) {
                call.abort();
            }
            long period = Math.max(1, patienceMillis / 4);
            check = clock.scheduleAtFixedRate(this::poll, period, period, TimeUnit.MILLISECONDS);
        }

        private void poll() {
            if (call.isStalled(System.nanoTime(), TimeUnit.MILLISECONDS.toNanos(patienceMillis))) {
                call.abort();
            }
        }

        @Override
        public void close() throws IOException {
            check.cancel(false);
            calls.remove(call);
            call.close();
        }
    }

    /**
     * Aborts running transfers. Returns the executor that ran them; the caller must await its
     * termination, because its thread reads the storage.
     */
    ExecutorService close() {
        closed = true;
        thread.shutdown();
        calls.forEach(PeerCall::abort);
        return thread;
    }
}
