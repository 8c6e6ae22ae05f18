package org.pdtoolkit.tests.process;

import static net.bytebuddy.matcher.ElementMatchers.named;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.pool.TypePool;

/** Inserts calls to {@link HostFaults} into the server. */
public final class HostFaultWeaver {
    private HostFaultWeaver() {}

    /** Returns the JVM flags that run a member with the instrumented classes. */
    public static List<String> flags() throws IOException {
        Map<String, byte[]> classes = new HashMap<>();
        weave(classes, "org.pdtoolkit.server.SystemClock", "wallMillis", ShiftMillis.class);
        weave(classes, "org.pdtoolkit.net.port.HttpDate", "of", ShiftDate.class);
        weave(classes, "org.pdtoolkit.server.observe.DataDirMetrics", "available", Fill.class);
        weave(classes, "org.pdtoolkit.storage.file.FileLogStore", "append", SlowDisk.class);
        weave(
                classes,
                "org.pdtoolkit.placement.cluster.HeartbeatQueue",
                "resumeProducers",
                SlowRegions.class);
        weave(classes, "org.pdtoolkit.pdapi.http.ClusterEndpoints", "version", Bug.class);
        weave(classes, "org.pdtoolkit.pdapi.grpc.tso.TsoMessages", "read", SlowTimestamps.class);
        return WovenJar.flags(classes, HostFaults.class);
    }

    private static void weave(
            Map<String, byte[]> classes, String type, String method, Class<?> advice) {
        ClassFileLocator locator = ClassFileLocator.ForClassLoader.of(advice.getClassLoader());
        classes.put(
                type,
                new ByteBuddy()
                        .decorate(TypePool.Default.of(locator).describe(type).resolve(), locator)
                        .visit(Advice.to(advice).on(named(method)))
                        .make()
                        .getBytes());
    }

    private static final class ShiftMillis {
        @Advice.OnMethodExit
        static void exit(@Advice.Return(readOnly = false) long millis) {
            millis += HostFaults.offsetMillis();
        }
    }

    private static final class ShiftDate {
        @Advice.OnMethodEnter
        static void enter(@Advice.Argument(value = 0, readOnly = false) Instant time) {
            time = time.plusMillis(HostFaults.offsetMillis());
        }
    }

    private static final class Fill {
        @Advice.OnMethodExit
        static void exit(@Advice.Return(readOnly = false) long bytes) {
            bytes = HostFaults.freeBytes(bytes);
        }
    }

    private static final class SlowDisk {
        @Advice.OnMethodEnter
        static void enter() {
            HostFaults.delayIf("SLOW_DISK");
        }
    }

    private static final class SlowRegions {
        @Advice.OnMethodEnter
        static void enter() {
            HostFaults.delayIf("SLOW_REGIONS");
        }
    }

    private static final class Bug {
        @Advice.OnMethodEnter
        static void enter() {
            HostFaults.failIfBuggy();
        }
    }

    private static final class SlowTimestamps {
        @Advice.OnMethodEnter
        static void enter() {
            HostFaults.delayIf("SLOW_TIMESTAMPS");
        }
    }
}
