package org.pdtoolkit.tests.process;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * Runs pdctl for the tests: as a process through its launcher, which uses the class-data archive
 * that scripts/test creates, or in this JVM, which is much cheaper and suits polling.
 */
public final class Pdctl {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    /** Maven packages pdctl before this module's tests run. */
    private static final String LIB = "pdctl/target/dist/lib";

    /** The entry point of each checkout's pdctl. */
    private static final Map<Path, Method> ENTRIES = new HashMap<>();

    /** The exit code of pdctl and its two streams. */
    public record Output(int exitCode, String out, String err) {}

    private Pdctl() {}

    public static void assumePackaged() {
        Assumptions.assumeTrue(
                Files.isDirectory(ROOT.resolve(LIB)), "pdctl is not packaged: " + LIB);
    }

    /** Returns the command line that starts pdctl on the JVM of the tests. */
    public static List<String> command() {
        return List.of(
                "env",
                "JAVA_HOME=" + System.getProperty("java.home"),
                ROOT.resolve("scripts/pdctl").toString());
    }

    /**
     * Runs pdctl against the cluster and returns its exit code and output, separated by a space.
     */
    static String run(ProcessCluster cluster, String... words) {
        List<String> all = new ArrayList<>(List.of("-u", String.join(",", cluster.clientUrls())));
        all.addAll(List.of(words));
        return run(Map.of(), all);
    }

    /** Runs pdctl with additional environment variables, and adds no address to the words. */
    static String run(Map<String, String> environment, List<String> words) {
        List<String> command = new ArrayList<>(command());
        command.addAll(words);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            byte[] printed = process.getInputStream().readAllBytes();
            return process.waitFor() + " " + new String(printed, StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Runs one line of a pdctl script in this JVM, with only the given environment variables. */
    public static Output inProcess(Map<String, String> environment, String line) {
        return inProcess(ROOT, environment, line);
    }

    /** Like {@link #inProcess(Map, String)}, with the pdctl of another built checkout. */
    public static Output inProcess(Path checkout, Map<String, String> environment, String line) {
        return call(checkout, environment, List.of("--timeout", "30s"), line + "\n");
    }

    /** Runs pdctl in this JVM with the arguments of a process, and an empty standard input. */
    public static Output inProcess(Map<String, String> environment, List<String> arguments) {
        return call(ROOT, environment, arguments, "");
    }

    private static Output call(
            Path checkout, Map<String, String> environment, List<String> arguments, String input) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        InputStream in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
        String[] words = arguments.toArray(String[]::new);
        try {
            return new Output(
                    (Integer) entry(checkout).invoke(null, words, in, out, err, environment),
                    out.toString(StandardCharsets.UTF_8),
                    err.toString(StandardCharsets.UTF_8));
        } catch (ReflectiveOperationException | IOException e) {
            throw new IllegalStateException("cannot run pdctl " + arguments + " " + input, e);
        }
    }

    /** Loads pdctl once, apart from the class path of the tests. */
    private static synchronized Method entry(Path checkout)
            throws ReflectiveOperationException, IOException {
        Method entry = ENTRIES.get(checkout);
        if (entry == null) {
            List<URL> jars = new ArrayList<>();
            try (Stream<Path> files = Files.list(checkout.resolve(LIB))) {
                for (Path jar : files.toList()) {
                    jars.add(jar.toUri().toURL());
                }
            }
            entry =
                    new URLClassLoader(
                                    jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())
                            .loadClass("org.pdtoolkit.ctl.Main")
                            .getMethod(
                                    "run",
                                    String[].class,
                                    InputStream.class,
                                    OutputStream.class,
                                    OutputStream.class,
                                    Map.class);
            ENTRIES.put(checkout, entry);
        }
        return entry;
    }
}
