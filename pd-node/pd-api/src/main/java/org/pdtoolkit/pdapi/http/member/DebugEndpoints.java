package org.pdtoolkit.pdapi.http.member;

import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.lang.management.ThreadInfo;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.http.ClusterRoutes;

/**
 * Serves this member's thread dump and start-up options. Neither needs a quorum or a thread of the
 * Raft member, so both work while it is stuck. PD does not have these endpoints.
 */
public final class DebugEndpoints implements HttpEndpoints, AutoCloseable {
    private static final int FRAMES_MAX = 256;
    private static final int WAITING_DUMPS_MAX = 4;

    private final Supplier<Map<String, String>> options;

    /** One thread, because a dump pauses all other threads. */
    private final BackgroundPool dumps = new BackgroundPool("thread-dump", 1, WAITING_DUMPS_MAX);

    /**
     * Creates the endpoints.
     *
     * @param options supplies the options in effect by name, with secrets masked
     */
    public DebugEndpoints(Supplier<Map<String, String>> options) {
        this.options = options;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, () -> true)
                .add(
                        AdminApi.THREADS,
                        (call, variables) -> dumps.submit(() -> HttpResponses.text(dump())))
                .add(
                        AdminApi.OPTIONS,
                        (call, variables) ->
                                CompletableFuture.completedFuture(
                                        HttpResponses.tree(200, options.get())));
    }

    /** Leaves out the held locks of java.util.concurrent: listing them scans the whole heap. */
    private static String dump() {
        StringBuilder text = new StringBuilder("Thread dump at ").append(Instant.now());
        text.append(", ").append(System.getProperty("java.vm.name"));
        text.append(' ').append(Runtime.version()).append('\n');
        for (ThreadInfo thread :
                ManagementFactory.getThreadMXBean().dumpAllThreads(true, false, FRAMES_MAX)) {
            append(text, thread);
        }
        return text.toString();
    }

    /** Follows the format of jstack. {@link ThreadInfo#toString} stops after eight frames. */
    private static void append(StringBuilder text, ThreadInfo thread) {
        text.append("\n\"").append(thread.getThreadName()).append("\" #");
        text.append(thread.getThreadId()).append(thread.isDaemon() ? " daemon" : "");
        text.append("\n   java.lang.Thread.State: ").append(thread.getThreadState()).append('\n');
        StackTraceElement[] frames = thread.getStackTrace();
        for (int depth = 0; depth < frames.length; depth++) {
            text.append("\tat ").append(frames[depth]).append('\n');
            if (depth == 0 && thread.getLockName() != null) {
                text.append("\t- waiting on ").append(thread.getLockName());
                if (thread.getLockOwnerName() != null) {
                    text.append(", owned by \"").append(thread.getLockOwnerName()).append('"');
                }
                text.append('\n');
            }
            for (MonitorInfo monitor : thread.getLockedMonitors()) {
                if (monitor.getLockedStackDepth() == depth) {
                    text.append("\t- locked ").append(monitor).append('\n');
                }
            }
        }
    }

    @Override
    public void close() {
        dumps.close();
    }
}
