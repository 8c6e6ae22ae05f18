package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.pdtoolkit.api.EtcdApi;

/**
 * Takes one request through the addresses of a cluster, and passes over a member that hangs. Such a
 * member still accepts connections, so it would otherwise use up the timeout.
 *
 * <p>While a read waits for its response, its member is pinged, and the read is abandoned only if
 * the ping gets no response either. A write cannot be abandoned, so it follows a read that confirms
 * the member's quorum. A silent member gets the request after all if no other responds.
 *
 * <p>Not thread-safe.
 */
public final class Failover {
    /** How long a member may be silent before pdctl turns to another. */
    public static final Duration SILENCE_MAX = Duration.ofSeconds(2);

    /** A response that comes within this time costs no ping. */
    private static final Duration PING_DELAY = Duration.ofMillis(500);

    private static final Duration MEMORY = Duration.ofMinutes(1);

    /** When each address was last found silent, as a {@link System#nanoTime} value. */
    private static final Map<String, Long> SILENT_AT = new ConcurrentHashMap<>();

    /** Sends a request to one member. */
    interface Exchange<T> {
        T run() throws IOException;
    }

    private final Connection connection;
    private final List<Endpoint> untried;
    private final List<Endpoint> silent = new ArrayList<>();
    private boolean anyResponded;
    private boolean lastResort;

    Failover(Connection connection, List<Endpoint> endpoints) {
        this.connection = connection;
        this.untried = connection.isOffline() ? new ArrayList<>(endpoints) : silentLast(endpoints);
    }

    /** Returns the addresses in their order, but those that have just been silent at the end. */
    public static List<Endpoint> silentLast(List<Endpoint> endpoints) {
        List<Endpoint> ordered = new ArrayList<>();
        int responsive = 0;
        for (Endpoint endpoint : endpoints) {
            Long since = SILENT_AT.get(endpoint.base());
            boolean recent = since != null && System.nanoTime() - since < MEMORY.toNanos();
            ordered.add(recent ? ordered.size() : responsive++, endpoint);
        }
        return ordered;
    }

    /** Makes later requests of this process try an address last, if the failure is a timeout. */
    static void record(Endpoint endpoint, IOException failure) {
        if (isTimeout(failure)) {
            SILENT_AT.put(endpoint.base(), System.nanoTime());
        }
    }

    private static boolean isTimeout(IOException failure) {
        return TransportFailure.of(failure).kind() == TransportFailure.Kind.TIMEOUT;
    }

    boolean hasNext() {
        return !untried.isEmpty() || (!anyResponded && !silent.isEmpty());
    }

    /**
     * Returns the next address to try.
     *
     * @param failures those of the earlier attempts; loses that of an address that is tried again
     */
    Endpoint next(List<Failures.Failure> failures) {
        if (untried.isEmpty()) {
            Endpoint again = silent.remove(0);
            failures.removeIf(failure -> failure.endpoint().equals(again));
            lastResort = true;
            return again;
        }
        lastResort = untried.size() == 1 && !anyResponded && silent.isEmpty();
        return untried.remove(0);
    }

    /**
     * Runs the exchange with the address that {@link #next} has returned.
     *
     * @throws Dialer.NotSentException if a write was withheld from a silent member
     */
    <T> T send(Endpoint endpoint, Request request, Exchange<T> exchange) throws IOException {
        T result;
        if (lastResort || connection.isOffline()) {
            result = exchange.run();
        } else if (request.isRead()) {
            result = watched(endpoint, exchange);
        } else {
            awaitQuorum(endpoint);
            result = exchange.run();
        }
        anyResponded = true;
        SILENT_AT.remove(endpoint.base());
        return result;
    }

    /** Any response will do: a member without a leader refuses the write itself. */
    private void awaitQuorum(Endpoint endpoint) throws Dialer.NotSentException {
        Request read = new Request("confirm the quorum", EtcdApi.LINEARIZABLE_READ).local();
        long timeout = connection.timeout().toNanos();
        try {
            watched(
                    endpoint,
                    () -> new HttpExchange(connection).run(endpoint, read, null, timeout));
        } catch (Dialer.NotSentException e) {
            throw e;
        } catch (IOException e) {
            if (isTimeout(e)) {
                throw new Dialer.NotSentException(new SocketTimeoutException("no response"));
            }
            // A proxy may refuse this read and still pass on the write.
        }
    }

    private <T> T watched(Endpoint endpoint, Exchange<T> read) throws IOException {
        Watchdog watchdog = new Watchdog(endpoint);
        Thread thread = new Thread(watchdog, "pdctl-watchdog");
        thread.setDaemon(true);
        thread.start();
        try {
            return read.run();
        } catch (IOException | RuntimeException e) {
            // The JDK may report a socket that was closed in a read as any kind of exception.
            if (watchdog.stop()) {
                silent.add(endpoint);
                throw new Dialer.NotSentException(new SocketTimeoutException("no response"));
            }
            if (e instanceof IOException failure) {
                record(endpoint, failure);
            }
            throw e;
        } finally {
            watchdog.stop();
        }
    }

    /** Pings a member, and closes the connection of the creating thread if it is silent. */
    private final class Watchdog implements Runnable {
        private final Endpoint endpoint;
        private final Cancellation reader = Cancellation.current();
        private final Cancellation own = new Cancellation();
        private boolean stopped;
        private boolean fired;

        Watchdog(Endpoint endpoint) {
            this.endpoint = endpoint;
        }

        @Override
        public void run() {
            own.enter();
            long timeout = SILENCE_MAX.minus(PING_DELAY).toNanos();
            try {
                while (own.await(PING_DELAY.toMillis())) {
                    Probe.measure(endpoint, connection, timeout);
                }
            } catch (IOException e) {
                if (isTimeout(e)) {
                    fire(e);
                }
            } catch (RuntimeException e) {
                // The ping was cancelled, or the read fails in the same way and reports it.
            }
        }

        private synchronized void fire(IOException timeout) {
            if (!stopped) {
                fired = true;
                record(endpoint, timeout);
                reader.closeConnection();
            }
        }

        /** Returns whether the member was found silent. */
        synchronized boolean stop() {
            stopped = true;
            own.cancel();
            return fired;
        }
    }
}
