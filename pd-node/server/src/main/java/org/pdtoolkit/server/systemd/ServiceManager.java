package org.pdtoolkit.server.systemd;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Sends READY, STATUS and WATCHDOG notifications to systemd. Does nothing if systemd did not start
 * the process.
 *
 * <p>Thread-safe. A dedicated thread polls the node's state.
 */
public final class ServiceManager {
    private static final Logger LOG = LogManager.getLogger(ServiceManager.class);
    private static final long POLL_MILLIS = 1_000;
    private static final int BEATS_PER_TIMEOUT = 4;

    /** systemd ignores a message of more than 4,096 bytes. */
    private static final int STATUS_CHARS_MAX = 1_000;

    /** The node whose state is reported. */
    public interface Service {
        /** Returns a short description of the node's state, for STATUS. */
        String state();

        /**
         * Returns whether the node has made progress within this time. If not, no WATCHDOG is sent
         * and systemd kills it.
         */
        boolean alive(long withinMillis);
    }

    private final NotifySocket socket;
    private final long timeoutMillis;
    private String lastStatus = "";

    /** Whether systemd has received the READY that ends the start or the latest reload. */
    private boolean ready;

    private boolean failureLogged;
    private volatile Service service;
    private volatile boolean stopping;

    private ServiceManager(NotifySocket socket, long timeoutMillis) {
        this.socket = socket;
        this.timeoutMillis = timeoutMillis;
    }

    /**
     * Creates an instance.
     *
     * @param environment the process environment, in which systemd passes its socket and watchdog
     *     timeout
     */
    public static ServiceManager of(Map<String, String> environment) {
        String address = environment.getOrDefault("NOTIFY_SOCKET", "");
        if (!address.startsWith("/") && !address.startsWith("@")) {
            return new ServiceManager(null, 0);
        }
        return new ServiceManager(new NotifySocket(address), timeoutMillis(environment));
    }

    /** Returns whether systemd has started the process and expects notifications. */
    public boolean supervised() {
        return socket != null;
    }

    /** Returns the watchdog timeout, or 0 if the watchdog is disabled. */
    private static long timeoutMillis(Map<String, String> environment) {
        String process = Long.toString(ProcessHandle.current().pid());
        String micros = environment.getOrDefault("WATCHDOG_USEC", "");
        boolean meant = environment.getOrDefault("WATCHDOG_PID", process).equals(process);
        return meant && micros.matches("[1-9]\\d{0,17}")
                ? Math.max(1, TimeUnit.MICROSECONDS.toMillis(Long.parseLong(micros)))
                : 0;
    }

    /**
     * Sends READY although the node is still waiting for other members. Otherwise a script that
     * starts the members one by one would block forever on the first. READY also starts systemd's
     * watchdog, so WATCHDOG is sent from now on.
     */
    public void waiting(String state) {
        started(state);
    }

    /**
     * Sends READY and starts polling the service: STATUS is sent on each change, and WATCHDOG while
     * the service is alive.
     */
    public synchronized void started(Service started) {
        if (socket == null) {
            return;
        }
        boolean first = service == null;
        service = started;
        sendState();
        if (first) {
            Thread thread = new Thread(this::watch, "service-manager");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /**
     * Like {@link #started(Service)}, for a node with a fixed state that is always considered
     * alive.
     */
    public void started(String state) {
        started(
                new Service() {
                    @Override
                    public String state() {
                        return state;
                    }

                    @Override
                    public boolean alive(long withinMillis) {
                        return true;
                    }
                });
    }

    /** Runs {@code reload} whenever systemd requests a reload with SIGHUP. */
    public void onReload(Runnable reload) {
        if (socket == null) {
            return;
        }
        try {
            SighupHandler.handle(() -> reload(reload));
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn(
                    "cannot install the SIGHUP handler, so a reload will terminate this"
                            + " process: cause={}",
                    e.toString());
        }
    }

    synchronized void reload(Runnable reload) {
        if (!ready) {
            // The READY that ends a reload would also end a start that may still fail.
            reload.run();
            return;
        }
        long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime());
        send("RELOADING=1", "MONOTONIC_USEC=" + micros);
        try {
            reload.run();
        } finally {
            ready = send("READY=1");
        }
    }

    /** Notifies systemd that the node is shutting down. */
    public void stopping() {
        stopping = true;
        send("STOPPING=1", "STATUS=stopping");
    }

    /** Leaves the cause of a failed start as the status, which systemd keeps after the exit. */
    public void notStarted(String cause) {
        stopping = true;
        send(status("not started: " + cause));
    }

    /** Replaces the status of {@link #stopping}, which systemd would keep after the exit. */
    public void stopped() {
        send(status("stopped"));
    }

    private static String status(String text) {
        // The text may contain names chosen by other members, so remove control characters.
        String line = text.replaceAll("\\p{Cntrl}", "?");
        return "STATUS=" + line.substring(0, Math.min(line.length(), STATUS_CHARS_MAX));
    }

    private void watch() {
        long pause = timeoutMillis / BEATS_PER_TIMEOUT;
        long look = timeoutMillis == 0 ? POLL_MILLIS : Math.min(POLL_MILLIS, Math.max(1, pause));
        long next = System.nanoTime();
        while (!stopping) {
            sendState();
            if (timeoutMillis > 0 && System.nanoTime() - next >= 0) {
                next = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pause);
                if (service.alive(timeoutMillis / 2)) {
                    send("WATCHDOG=1");
                } else {
                    LOG.error(
                            "the node is stuck: systemd's watchdog will kill it unless"
                                    + " it recovers");
                }
            }
            try {
                TimeUnit.MILLISECONDS.sleep(look);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private synchronized void sendState() {
        String state = service.state();
        List<String> lines = new ArrayList<>();
        if (!ready) {
            lines.add("READY=1");
        }
        if (!state.equals(lastStatus)) {
            lines.add(status(state));
        }
        // The next poll repeats lines that could not be sent.
        if (!lines.isEmpty() && !stopping && send(lines.toArray(new String[0]))) {
            ready = true;
            lastStatus = state;
        }
    }

    /** Returns whether the lines were sent. */
    private synchronized boolean send(String... lines) {
        if (socket == null) {
            return false;
        }
        try {
            socket.send(lines);
            failureLogged = false;
            return true;
        } catch (IOException e) {
            if (!failureLogged) {
                LOG.warn("cannot notify systemd: cause={}", e.toString());
            }
            failureLogged = true;
            return false;
        }
    }
}
