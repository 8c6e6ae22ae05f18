package org.pdtoolkit.tests.bench;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.tests.process.StallingDisk;

/** Finds and runs the programs that the benchmarks need. */
final class Programs {
    static final Path ROOT = Path.of(System.getProperty("bench.root", "")).toAbsolutePath();

    /** The launcher to measure. */
    static final String NODE =
            Path.of(System.getenv().getOrDefault("PD_BENCH_NODE", ROOT + "/scripts/pd-node"))
                    .toAbsolutePath()
                    .toString();

    static final String PDCTL = Path.of(NODE).resolveSibling("pdctl").toString();

    private Programs() {}

    /** Returns the given file, or without one the program in PATH, if it is executable. */
    static Optional<String> find(Path given, String name) {
        Stream<Path> files =
                given != null
                        ? Stream.of(given)
                        : Stream.of(System.getenv("PATH").split(":")).map(in -> Path.of(in, name));
        return files.filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .map(file -> file.toAbsolutePath().toString())
                .findFirst();
    }

    /** Returns a command without input, and without the user's settings for pdctl. */
    static ProcessBuilder command(Object... words) {
        ProcessBuilder builder =
                new ProcessBuilder(
                        Stream.of(words)
                                .flatMap(word ->
                                        word instanceof List<?> list
                                                ? list.stream()
                                                : Stream.of(word))
                                .map(String::valueOf)
                                .toArray(String[]::new));
        builder.environment().keySet().removeIf(name -> name.matches("PD_ADDR|PDCTL_.*"));
        builder.environment().put("XDG_CONFIG_HOME", ROOT + "/target/bench-home");
        builder.environment().put("XDG_STATE_HOME", ROOT + "/target/bench-home");
        return builder.redirectInput(new File("/dev/null"));
    }

    /** Runs a command that must succeed, and returns its standard output and error. */
    static String output(Object... words) throws IOException, InterruptedException {
        return output(command(words).redirectErrorStream(true));
    }

    static String output(ProcessBuilder command) throws IOException, InterruptedException {
        Process process = command.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(
                    "%s exited with code %d:%n%s"
                            .formatted(
                                    String.join(" ", command.command()),
                                    process.exitValue(),
                                    output.substring(Math.max(0, output.length() - 2_000))));
        }
        return output;
    }

    /** Returns the first group of the last match in a program's output. */
    static String last(String regex, String output) {
        return Pattern.compile(regex)
                .matcher(output)
                .results()
                .map(match -> match.group(1))
                .reduce((earlier, later) -> later)
                .orElseThrow(() -> new IllegalStateException("no '" + regex + "' in:\n" + output));
    }

    /** Returns the body of a successful response in plaintext, or an empty string. */
    static String get(String url) {
        return get(url, 30_000);
    }

    static String get(String url, int timeoutMillis) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create(url).toURL().openConnection();
            connection.setConnectTimeout(timeoutMillis);
            connection.setReadTimeout(timeoutMillis);
            try (InputStream body = connection.getInputStream()) {
                return new String(body.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException e) {
            return "";
        }
    }

    /** Kills this JVM's descendants, also paused ones. A disk's stall must end by itself. */
    static void killAll() {
        ProcessHandle.current()
                .children()
                .filter(child -> !StallingDisk.isStall(child))
                .forEach(Programs::kill);
    }

    static void kill(ProcessHandle process) {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }
}
