package org.pdtoolkit.tests.process;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.zip.ZipEntry;
import net.bytebuddy.dynamic.ClassFileLocator;

/** A jar of instrumented server classes that goes first on the class path. */
public final class WovenJar {
    private WovenJar() {}

    /**
     * Writes the jar.
     *
     * @param changed the instrumented bytecode, by class name
     * @param called the test class that the instrumented code calls
     */
    public static void write(Path jar, Map<String, byte[]> changed, Class<?> called)
            throws IOException {
        ClassFileLocator classes = ClassFileLocator.ForClassLoader.of(called.getClassLoader());
        try (OutputStream out = Files.newOutputStream(jar);
                JarOutputStream entries = new JarOutputStream(out)) {
            for (Class<?> own : new Class<?>[] {called, ControlFile.class}) {
                write(entries, own.getName(), classes.locate(own.getName()).resolve());
            }
            for (Map.Entry<String, byte[]> type : changed.entrySet()) {
                write(entries, type.getKey(), type.getValue());
            }
        }
    }

    private static void write(JarOutputStream jar, String type, byte[] code) throws IOException {
        jar.putNextEntry(new ZipEntry(type.replace('.', '/') + ".class"));
        jar.write(code);
        jar.closeEntry();
    }
}
