package org.pdtoolkit.tests.process.crash;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.dynamic.DynamicType;
import net.bytebuddy.pool.TypePool;
import org.pdtoolkit.tests.process.WovenJar;

/**
 * Inserts calls to {@link Crash} into the server classes, once for all members. A Java agent would
 * repeat the work in each process and prevent the use of a class-data archive.
 */
final class CrashWeaver {
    private CrashWeaver() {}

    /** Returns the JVM flags that run a member with the instrumented classes. */
    static List<String> flags() throws IOException {
        ClassFileLocator classes = ClassFileLocator.ForClassLoader.of(Crash.class.getClassLoader());
        TypePool types = TypePool.Default.of(classes);
        Map<String, DynamicType.Builder<?>> changed = new TreeMap<>();
        for (CrashPoint point : CrashPoint.values()) {
            CrashPoint.Place place = point.place();
            // Advice on a method that was renamed would silently do nothing.
            assertFalse(
                    types.describe(place.type())
                            .resolve()
                            .getDeclaredMethods()
                            .filter(named(place.method()))
                            .isEmpty(),
                    point + " names no method: " + place);
            Advice advice =
                    Advice.withCustomMapping()
                            .bind(Name.class, point.name())
                            .to(place.entry() ? AtEntry.class : AtEnd.class);
            changed.compute(
                    place.type(),
                    (name, before) ->
                            (before == null
                                            ? new ByteBuddy()
                                                    .decorate(
                                                            types.describe(name).resolve(), classes)
                                            : before)
                                    .visit(advice.on(named(place.method()))));
        }
        Map<String, byte[]> code = new TreeMap<>();
        changed.forEach((type, made) -> code.put(type, made.make().getBytes()));
        return WovenJar.flags(code, Crash.class);
    }

    /** Marks the Byte Buddy advice parameter that receives the name of the crash point. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Name {}

    private static final class AtEntry {
        @Advice.OnMethodEnter
        static void enter(@Name String point) {
            Crash.reached(point);
        }
    }

    private static final class AtEnd {
        @Advice.OnMethodExit
        static void exit(@Name String point) {
            Crash.reached(point);
        }
    }
}
