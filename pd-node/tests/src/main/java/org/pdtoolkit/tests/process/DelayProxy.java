package org.pdtoolkit.tests.process;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A TCP proxy on loopback that delays both directions like a long and lossy link. It needs neither
 * root nor the kernel's netem.
 *
 * <p>No packet is really lost. A lost segment is modelled by its effect on a TCP stream: it arrives
 * one retransmission timeout late (200 ms plus a round trip, as on Linux), and holds up the data
 * behind it. The TCP handshake is not delayed, and there is no congestion control.
 */
public final class DelayProxy implements AutoCloseable {
    private static final int SEGMENT_BYTES = 1_460;
    private static final int SEGMENTS_IN_FLIGHT_MAX = 1_024;
    private static final long RETRANSMISSION_MILLIS_MIN = 200;

    /**
     * The quality of a link.
     *
     * @param minMillis the least one-way delay; delays are uniform up to {@code maxMillis}
     * @param loss the probability that a segment is lost
     */
    public record Link(int minMillis, int maxMillis, double loss) {
        public static final Link PERFECT = new Link(0, 0, 0);

        long delayMillis(SplittableRandom random) {
            long millis = random.nextInt(minMillis, maxMillis + 1);
            long timeout = RETRANSMISSION_MILLIS_MIN + minMillis + maxMillis;
            for (; random.nextDouble() < loss; timeout *= 2) {
                millis += timeout;
            }
            return millis;
        }
    }

    /** Data in flight; empty at the end of the stream. */
    private record Segment(byte[] data, long dueNanos) {}

    private final ServerSocket listener;
    private final int targetPort;
    private final Function<Socket, String> callerNames;
    private final SplittableRandom seeds;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile Link link = Link.PERFECT;
    private volatile Predicate<String> broken = caller -> false;

    /** Starts forwarding {@code port} to {@code targetPort}, at first without a delay. */
    public DelayProxy(int port, int targetPort, long seed) {
        this(port, targetPort, seed, socket -> "");
    }

    /**
     * Starts forwarding, and names the caller of each accepted socket for {@link
     * #breakConnections}.
     */
    public DelayProxy(int port, int targetPort, long seed, Function<Socket, String> callerNames) {
        this.callerNames = callerNames;
        this.targetPort = targetPort;
        this.seeds = new SplittableRandom(seed);
        try {
            listener = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen on port " + port, e);
        }
        start(this::accept);
    }

    /** Sets the quality of all current and future connections. */
    public void set(Link quality) {
        link = quality;
    }

    /**
     * Breaks current and future connections. A broken connection stays open and drops all data, and
     * is closed at its next data once it no longer matches.
     *
     * @param callers selects the connections by the name of the caller
     */
    public void breakConnections(Predicate<String> callers) {
        broken = callers;
    }

    private void accept() {
        while (!listener.isClosed()) {
            Socket client = null;
            try {
                client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                String caller = callerNames.apply(client);
                forward(client, server, caller);
                forward(server, client, caller);
            } catch (IOException e) {
                // The target is not listening, so the client must not stay connected.
                closeQuietly(client);
            }
        }
    }

    private void forward(Socket from, Socket to, String caller) throws IOException {
        sockets.add(to);
        to.setTcpNoDelay(true);
        BlockingQueue<Segment> inFlight = new ArrayBlockingQueue<>(SEGMENTS_IN_FLIGHT_MAX);
        SplittableRandom random = seeds.split();
        start(() -> receive(from, inFlight, random, caller));
        start(() -> deliver(inFlight, to));
    }

    private void receive(
            Socket from, BlockingQueue<Segment> inFlight, SplittableRandom random, String caller)
            throws InterruptedException {
        byte[] buffer = new byte[SEGMENT_BYTES];
        boolean dropped = false;
        int length;
        do {
            try {
                length = Math.max(0, from.getInputStream().read(buffer));
            } catch (IOException e) {
                length = 0;
            }
            if (length > 0 && broken.test(caller)) {
                dropped = true;
                continue;
            }
            // A stream with a hole cannot continue.
            length = dropped ? 0 : length;
            long delay = TimeUnit.MILLISECONDS.toNanos(link.delayMillis(random));
            inFlight.put(new Segment(Arrays.copyOf(buffer, length), System.nanoTime() + delay));
        } while (length > 0);
    }

    private void deliver(BlockingQueue<Segment> inFlight, Socket to) throws InterruptedException {
        Segment segment;
        do {
            segment = inFlight.take();
            TimeUnit.NANOSECONDS.sleep(segment.dueNanos() - System.nanoTime());
            try {
                to.getOutputStream().write(segment.data());
            } catch (IOException e) {
                closeQuietly(to); // Ends the opposite direction, which then ends this one.
            }
        } while (segment.data().length > 0);
        closeQuietly(to);
        sockets.remove(to);
    }

    private interface Task {
        void run() throws InterruptedException;
    }

    private static void start(Task task) {
        Thread thread =
                new Thread(
                        () -> {
                            try {
                                task.run();
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        },
                        "delay-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private static void closeQuietly(Closeable socket) {
        try {
            if (socket != null) {
                socket.close();
            }
        } catch (IOException e) {
            return; // The socket is unusable either way.
        }
    }

    @Override
    public void close() {
        closeQuietly(listener);
        sockets.forEach(DelayProxy::closeQuietly);
    }
}
