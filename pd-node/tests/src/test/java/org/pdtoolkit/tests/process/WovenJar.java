package org.pdtoolkit.tests.process;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarOutputStream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import net.bytebuddy.dynamic.ClassFileLocator;

/** A jar of instrumented server classes that goes first on the class path. */
public final class WovenJar {
    private WovenJar() {}

    /**
     * Returns the JVM flags that run a member with these classes. Tests with equal classes share
     * the jar and its class-data archive, which costs as much as ten starts of a member.
     *
     * @param changed the instrumented bytecode, by class name
     * @param called the test class that the instrumented code calls
     */
    public static List<String> flags(Map<String, byte[]> changed, Class<?> called)
            throws IOException {
        ClassFileLocator locator = ClassFileLocator.ForClassLoader.of(called.getClassLoader());
        Map<String, byte[]> classes = new TreeMap<>(changed);
        for (Class<?> own : List.of(called, ControlFile.class)) {
            classes.put(own.getName(), locator.locate(own.getName()).resolve());
        }
        CRC32 content = new CRC32();
        classes.values().forEach(content::update);
        Path folder = Path.of("target", "woven", Long.toHexString(content.getValue()));
        Path jar = Files.createDirectories(folder).resolve("woven.jar").toAbsolutePath();
        createIfMissing(jar, classes);
        return NodeClasses.flagsWithOverrides(jar);
    }

    /**
     * Never replaces the jar, because the JVM rejects the archive if the jar's time has changed.
     */
    private static void createIfMissing(Path jar, Map<String, byte[]> classes) throws IOException {
        Path fresh = Files.createTempFile(jar.getParent(), "fresh", ".jar");
        try (OutputStream out = Files.newOutputStream(fresh);
                JarOutputStream entries = new JarOutputStream(out)) {
            for (Map.Entry<String, byte[]> type : classes.entrySet()) {
                write(entries, type.getKey(), type.getValue());
            }
        }
        try {
            Files.createLink(jar, fresh);
        } catch (FileAlreadyExistsException expected) {
            // Another test has written the same classes.
        } finally {
            Files.delete(fresh);
        }
    }

    private static void write(JarOutputStream jar, String type, byte[] code) throws IOException {
        jar.putNextEntry(new ZipEntry(type.replace('.', '/') + ".class"));
        jar.write(code);
        jar.closeEntry();
    }
}
