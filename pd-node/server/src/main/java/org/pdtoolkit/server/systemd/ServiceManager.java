package org.pdtoolkit.server.systemd;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Tells systemd that the node has started, what it is about and that it lives. Says nothing where
 * something else has started the process.
 *
 * <p>Thread: any; the node is looked at on a thread of its own.
 */
public final class ServiceManager {
    private static final Logger LOG = LogManager.getLogger(ServiceManager.class);
    private static final long LOOK_MILLIS = 1_000;
    private static final int BEATS_PER_TIMEOUT = 4;

    /** What is told of a node. */
    public interface Service {
        /** What it is about, in a few words. */
        String state();

        /** Whether it has got on with its work within that time; if not, it is to be killed. */
        boolean alive(long withinMillis);
    }

    private final NotifySocket socket;
    private final long timeoutMillis;
    private String told = "";
    private boolean ready;
    private boolean mute;
    private volatile Service service;
    private volatile boolean stopping;

    private ServiceManager(NotifySocket socket, long timeoutMillis) {
        this.socket = socket;
        this.timeoutMillis = timeoutMillis;
    }

    /**
     * @param environment of this process, in which systemd leaves word
     */
    public static ServiceManager of(Map<String, String> environment) {
        String address = environment.getOrDefault("NOTIFY_SOCKET", "");
        if (!address.startsWith("/") && !address.startsWith("@")) {
            return new ServiceManager(null, 0);
        }
        return new ServiceManager(new NotifySocket(address), timeoutMillis(environment));
    }

    /** The time after which systemd kills a service that is silent; 0 for never. */
    private static long timeoutMillis(Map<String, String> environment) {
        String process = Long.toString(ProcessHandle.current().pid());
        String micros = environment.getOrDefault("WATCHDOG_USEC", "");
        boolean meant = environment.getOrDefault("WATCHDOG_PID", process).equals(process);
        return meant && micros.matches("[1-9]\\d{0,17}")
                ? Math.max(1, TimeUnit.MICROSECONDS.toMillis(Long.parseLong(micros)))
                : 0;
    }

    /**
     * The node has done all that it can do alone, and waits for others. To systemd it has started:
     * a script that starts the members one after the other would otherwise never come to the next.
     * systemd starts its watchdog at READY, so it is fed from here on.
     */
    public void waiting(String state) {
        started(state);
    }

    /** Sends READY, and from now on the service's state and, while it is alive, WATCHDOG. */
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

    /** The same of a node that does nothing by itself, and so is never stuck. */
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

    /** Runs {@code reload} whenever systemd asks for it, by SIGHUP. */
    public void onReload(Runnable reload) {
        if (socket == null) {
            return;
        }
        try {
            HangUp.handle(() -> reload(reload));
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn("SIGHUP will end this process instead of reloading: cause={}", e.toString());
        }
    }

    private synchronized void reload(Runnable reload) {
        long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime());
        send("RELOADING=1", "MONOTONIC_USEC=" + micros);
        try {
            reload.run();
        } finally {
            send("READY=1");
        }
    }

    /** The node is on its way down. */
    public void stopping() {
        stopping = true;
        send("STOPPING=1", "STATUS=stops");
    }

    private void watch() {
        long pause = timeoutMillis / BEATS_PER_TIMEOUT;
        long look = timeoutMillis == 0 ? LOOK_MILLIS : Math.min(LOOK_MILLIS, Math.max(1, pause));
        long next = System.nanoTime();
        while (!stopping) {
            sendState();
            if (timeoutMillis > 0 && System.nanoTime() - next >= 0) {
                next = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pause);
                if (service.alive(timeoutMillis / 2)) {
                    send("WATCHDOG=1");
                } else {
                    LOG.error("the node is stuck: systemd will end it if that lasts");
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
            ready = true;
            lines.add("READY=1");
        }
        if (!state.equals(told)) {
            told = state;
            // Names in it come from other members.
            lines.add("STATUS=" + state.replaceAll("\\p{Cntrl}", "?"));
        }
        if (!lines.isEmpty() && !stopping) {
            send(lines.toArray(new String[0]));
        }
    }

    private synchronized void send(String... lines) {
        if (socket == null) {
            return;
        }
        try {
            socket.send(lines);
            mute = false;
        } catch (IOException e) {
            if (!mute) {
                LOG.warn("systemd cannot be told how this node is: cause={}", e.toString());
            }
            mute = true;
        }
    }
}
