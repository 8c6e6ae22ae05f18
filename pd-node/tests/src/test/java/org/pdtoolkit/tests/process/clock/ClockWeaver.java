package org.pdtoolkit.tests.process.clock;

import static net.bytebuddy.matcher.ElementMatchers.named;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.pool.TypePool;
import org.pdtoolkit.tests.process.WovenJar;

/** Instruments the members' wall clock to add the offset from {@link WrongClock}. */
final class ClockWeaver {
    /** The clock that the placement module reads. */
    private static final String CLOCK = "org.pdtoolkit.server.SystemClock";

    private ClockWeaver() {}

    /** Writes a jar with the instrumented clock, which goes first on the class path. */
    static void writeJar(Path jar) throws IOException {
        ClassFileLocator classes =
                ClassFileLocator.ForClassLoader.of(WrongClock.class.getClassLoader());
        byte[] clock =
                new ByteBuddy()
                        .decorate(TypePool.Default.of(classes).describe(CLOCK).resolve(), classes)
                        .visit(Advice.to(Shift.class).on(named("wallMillis")))
                        .make()
                        .getBytes();
        WovenJar.write(jar, Map.of(CLOCK, clock), WrongClock.class);
    }

    private static final class Shift {
        @Advice.OnMethodExit
        static void exit(@Advice.Return(readOnly = false) long millis) {
            millis += WrongClock.offsetMillis();
        }
    }
}
