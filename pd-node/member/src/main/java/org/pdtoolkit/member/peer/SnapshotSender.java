package org.pdtoolkit.member.peer;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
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
import org.pdtoolkit.raft.Message;

/** Snapshots on their way out, one after the other, each on a connection of its own. */
final class SnapshotSender {
    private static final Logger LOG = LogManager.getLogger(SnapshotSender.class);

    private final PeerHandler handler;
    private final LongFunction<Hello> greeting;
    private final SSLSocketFactory tls;
    private final int patienceMillis;
    private final ScheduledExecutorService clock;
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(new DefaultThreadFactory("snapshot-out", true));
    private final Set<PeerCall> calls = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * @param greeting first frame to the member of that id
     * @param tls {@code null} for plain text
     * @param patienceMillis for each step
     * @param clock looks after writes that hang
     */
    SnapshotSender(
            PeerHandler handler,
            LongFunction<Hello> greeting,
            SSLSocketFactory tls,
            int patienceMillis,
            ScheduledExecutorService clock) {
        this.handler = handler;
        this.greeting = greeting;
        this.tls = tls;
        this.patienceMillis = patienceMillis;
        this.clock = clock;
    }

    /**
     * Sends what {@code message} asks for, and reports its fate to the handler.
     *
     * @param urls of the peer; the first that answers is taken
     */
    void send(Message message, List<URI> urls) {
        thread.execute(() -> handler.onSnapshotSent(message.to(), deliver(message, urls)));
    }

    private boolean deliver(Message message, List<URI> urls) {
        long started = System.nanoTime();
        try (PeerHandler.SnapshotSource source = handler.openSnapshot();
                Watched watched = reach(message.to(), urls)) {
            PeerCall call = watched.call;
            Message actual = message.toBuilder().snapshot(source.snapshot()).build();
            call.send(PeerFrame.Type.MESSAGE, out -> MessageCodec.encode(actual, out));
            long bytes = 0;
            for (byte[] piece = source.next(); piece != null; piece = source.next()) {
                byte[] content = piece;
                bytes += content.length;
                call.send(PeerFrame.Type.CHUNK, out -> out.writeBytes(content));
            }
            call.send(PeerFrame.Type.END, out -> {});
            call.flush();
            call.receive(PeerFrame.Type.ACCEPTED);
            LOG.info(
                    "snapshot sent: peer={} index={} bytes={} took_ms={}",
                    handler.nameOf(message.to()),
                    source.snapshot().index(),
                    bytes,
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started));
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "snapshot not sent: peer={} cause=\"{}\"",
                    handler.nameOf(message.to()),
                    e.toString());
            return false;
        }
    }

    /** A connection to that member on which it has answered. */
    private Watched reach(long peer, List<URI> urls) throws IOException {
        List<String> causes = new ArrayList<>();
        for (URI url : urls) {
            Watched watched = null;
            try {
                watched = new Watched(PeerCall.connect(url, tls, patienceMillis));
                watched.call.greet(greeting.apply(peer));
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

    /** Ends a call whose write hangs: its peer may be paused, and Java bounds reads only. */
    private final class Watched implements AutoCloseable {
        private final PeerCall call;
        private final Future<?> check;

        Watched(PeerCall call) {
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

    /** Ends what is under way. The thread still has to be waited for: it reads the storage. */
    ExecutorService close() {
        closed = true;
        thread.shutdown();
        calls.forEach(PeerCall::abort);
        return thread;
    }
}
