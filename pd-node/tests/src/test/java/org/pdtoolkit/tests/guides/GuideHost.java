package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.Pdctl;
import org.pdtoolkit.tests.support.Await;

/**
 * An operator's machine, on which the commands of a guide run against real processes.
 *
 * <p>One temporary folder stands for all machines of the guide. In commands and files, 10.0.1.N
 * becomes a loopback address of this host's own, and /etc/pd-node, /var/lib/pd-node and
 * /var/backups become folders in it. The path has the real {@code pd-node}, {@code pdctl} and
 * {@code scripts/pd-*}, and stand-ins for {@code systemctl}, {@code journalctl}, {@code sudo},
 * {@code ssh} and {@code chown}. {@code systemctl} runs the units of {@code scripts/systemd}, and
 * {@code systemctl kill} sends SIGKILL. {@code PD_ADDR} names the three members.
 *
 * <pre>{@code
 * try (GuideHost host = new GuideHost(directory)) {
 *     host.startCluster();
 *     host.startStores("--stores=4");
 *     Guide guide = host.guide("drain-a-store.md");
 *     assertTrue(guide.run("Start the drain").contains("Success"));
 *     guide.assertAllRan();
 * }
 * }</pre>
 */
public final class GuideHost implements AutoCloseable {
    public static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    /** The timing of members in guides that stop or restart them, and so wait for elections. */
    public static final String TIMING = "election-interval = \"3s\"\nlease = 20\n";

    private static final Duration PAUSE = Duration.ofMillis(300);
    private static final List<String> STAND_INS =
            List.of("systemctl", "journalctl", "sudo", "ssh", "chown");

    /**
     * Runs a script with the variables and the working directory that the previous script left, as
     * in one terminal session.
     */
    private static final String SESSION =
            """
            [[ ! -e $GUIDE_HOST/session ]] || . "$GUIDE_HOST/session"
            trap '{ export -p; printf "cd %q\\n" "$PWD"; } >"$GUIDE_HOST/session"' EXIT
            set -aeuo pipefail
            """;

    private final Path directory;
    private final String subnet = freeSubnet();
    private final Map<String, Path> folders = new LinkedHashMap<>();
    private final List<NodeProcess> stores = new ArrayList<>();

    /** The exit code of a script, and its standard output and error in one string. */
    public record Result(int exitCode, String output) {}

    public GuideHost(Path directory) {
        this.directory = directory;
        folders.put("/etc/pd-node", directory.resolve("etc"));
        folders.put("/var/lib/pd-node", directory.resolve("data"));
        folders.put("/etc/tikv/tls", directory.resolve("tikv-tls"));
        folders.put("/var/backups", directory.resolve("backups"));
        try {
            for (String name :
                    List.of("etc", "tikv-tls", "data", "backups", "bin", "run", "home")) {
                Files.createDirectories(directory.resolve(name));
            }
            Files.write(
                    directory.resolve("folders"),
                    folders.entrySet().stream().map(Map.Entry::toString).toList());
            installPrograms();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assumeTrue(attempt("command -v python3").exitCode() == 0, "python3 is not installed");
    }

    /** Returns the first three numbers of loopback addresses on which port 2379 is free. */
    private static String freeSubnet() {
        for (int attempt = 0; attempt < 10; attempt++) {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            String subnet = "127." + random.nextInt(1, 255) + "." + random.nextInt(256) + ".";
            try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(subnet + "11", 2379));
                return subnet;
            } catch (IOException e) {
                System.err.println("cannot listen on " + subnet + "11:2379: " + e);
            }
        }
        assumeTrue(false, "cannot listen on port 2379 of addresses in 127.0.0.0/8");
        throw new AssertionError();
    }

    private void installPrograms() throws IOException {
        for (String name : STAND_INS) {
            try (InputStream script = GuideHost.class.getResourceAsStream(name)) {
                install(name, new String(script.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        try (Stream<Path> scripts = Files.list(ROOT.resolve("scripts"))) {
            scripts.filter(script -> script.getFileName().toString().startsWith("pd"))
                    .forEach(script ->
                            launcher(script.getFileName().toString(), List.of(script.toString())));
        }
        // Uses the JVM flags and the class-data archive of the other process tests, whose class
        // path lacks the jars for certificates.
        String certs = exec(List.of(ROOT.resolve("scripts/pd-node").toString()));
        install(
                "pd-node",
                "#!/usr/bin/env bash\n[[ ${1-} != certs ]] || "
                        + certs
                        + exec(NodeProcess.command(List.of())));
    }

    private void launcher(String name, List<String> command) {
        install(name, "#!/usr/bin/env bash\n" + exec(command));
    }

    private static String exec(List<String> command) {
        String words = command.stream().map(GuideHost::quote).collect(Collectors.joining(" "));
        return "exec " + words + " \"$@\"\n";
    }

    private static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    /** Puts a script on the path, replacing a program of the same name. */
    public void install(String name, String script) {
        Path file = directory.resolve("bin").resolve(name);
        write(file, script);
        assertTrue(file.toFile().setExecutable(true), "cannot make " + file + " executable");
    }

    /** Replaces the addresses and folders of the guides with those of this host. */
    public String local(String text) {
        String result = text.replace("10.0.1.", subnet);
        for (Map.Entry<String, Path> folder : folders.entrySet()) {
            result = result.replace(folder.getKey(), folder.getValue().toString());
        }
        return result;
    }

    /** Returns the file for a path of the guides. A relative path starts at the home folder. */
    public Path path(String path) {
        return directory.resolve("home").resolve(local(path));
    }

    /** Writes a file, after replacing the addresses and folders in its name and content. */
    public void write(String path, String content) {
        write(path(path), local(content));
    }

    private static void write(Path file, String content) {
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(file, content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the plaintext client URLs of pd1, pd2 and pd3. */
    public List<String> clientUrls() {
        return Stream.of(11, 12, 13).map(host -> "http://" + subnet + host + ":2379").toList();
    }

    /**
     * Writes the configuration files of pd1, pd2 and pd3.
     *
     * @param scheme http or https
     * @param extra further lines of TOML, in which NAME stands for the member's name
     */
    public void configure(String scheme, String... extra) {
        String template =
                """
                name = "NAME"
                data-dir = "/var/lib/pd-node/NAME"
                client-urls = "%1$s://10.0.1.1%2$d:2379"
                peer-urls = "%1$s://10.0.1.1%2$d:2380"
                initial-cluster = "pd1=%1$s://10.0.1.11:2380,pd2=%1$s://10.0.1.12:2380,\
                pd3=%1$s://10.0.1.13:2380"
                """;
        for (int member = 1; member <= 3; member++) {
            String file = template.formatted(scheme, member) + String.join("\n", extra) + "\n";
            write("/etc/pd-node/pd" + member + ".toml", file.replace("NAME", "pd" + member));
        }
    }

    /** Starts three plaintext members and waits for a leader. See {@link #configure}. */
    public void startCluster(String... extra) {
        configure("http", extra);
        run("printf 'pd-node@pd%s\\n' 1 2 3 | xargs -P 3 -n 1 systemctl start");
        await("pdctl wait ready");
    }

    /**
     * Starts simulated stores with store and region heartbeats every second, and waits until they
     * have joined.
     *
     * @param flags further arguments of {@code pd-node stores}
     */
    public NodeProcess startStores(String... flags) {
        List<String> arguments = new ArrayList<>(List.of("stores", "--heartbeat=1"));
        arguments.add("--dir=" + directory.resolve("run"));
        if (Stream.of(flags).noneMatch(flag -> flag.startsWith("--region-heartbeat"))) {
            arguments.add("--region-heartbeat=1");
        }
        if (Stream.of(flags).noneMatch(flag -> flag.startsWith("--pd"))) {
            arguments.add("--pd=" + String.join(",", clientUrls()));
        }
        Stream.of(flags).map(this::local).forEach(arguments::add);
        Path log = directory.resolve("run/stores" + stores.size());
        NodeProcess process = new NodeProcess("stores", arguments, log);
        stores.add(process);
        process.start();
        Await.until(
                "stores that have joined",
                () -> {
                    assertTrue(process.isAlive(), process::output);
                    return process.output().contains(" have joined");
                });
        return process;
    }

    /** Cuts the power of a simulated store, or restores it. Stores are numbered from 1. */
    public void powerStore(int store, boolean on) {
        run((on ? "rm" : "touch") + " \"$GUIDE_HOST\"/run/store-" + store + ".stopped");
    }

    /** Loads a page of {@code pd-node/docs/guides}. */
    public Guide guide(String name) {
        return new Guide(this, Guide.FOLDER.resolve(name));
    }

    /** Runs a Bash script, which must succeed, and returns its output. */
    public String run(String script) {
        Result result = attempt(script);
        assertEquals(0, result.exitCode(), () -> script + "\n" + result.output() + logs());
        return result.output();
    }

    /** Repeats a Bash script until it succeeds, and returns its output. */
    public String await(String script) {
        try {
            return Await.value(
                            script, PAUSE, () -> attempt(script), result -> result.exitCode() == 0)
                    .output();
        } catch (IllegalStateException e) {
            throw new AssertionError(e.getMessage() + logs(), e);
        }
    }

    /**
     * Repeats a line of a pdctl script in this JVM, whatever its exit code, until its standard
     * output and error are accepted, and returns them. It reaches the members in plaintext.
     */
    public String awaitPdctl(String line, Predicate<String> accepted) {
        Map<String, String> environment =
                Map.of("HOME", path("").toString(), "PD_ADDR", String.join(",", clientUrls()));
        return Await.value(
                "the expected output of pdctl " + line,
                PAUSE,
                () -> {
                    Pdctl.Output output = Pdctl.inProcess(environment, line);
                    return output.out() + output.err();
                },
                accepted);
    }

    /** Waits until a pdctl command, such as one with {@code --jq}, prints the line {@code true}. */
    public void awaitTrue(String line) {
        awaitPdctl(line, output -> output.lines().anyMatch("true"::equals));
    }

    /** Runs a Bash script up to its first failing command. */
    public Result attempt(String script) {
        try {
            Path output = Files.createTempFile(directory.resolve("run"), "output", "");
            ProcessBuilder builder =
                    new ProcessBuilder("bash", "-c", SESSION + local(script))
                            .directory(directory.resolve("home").toFile())
                            .redirectErrorStream(true)
                            .redirectOutput(output.toFile());
            setVariables(builder.environment());
            Process process = builder.start();
            process.getOutputStream().close();
            boolean exited = process.waitFor(Await.SECONDS, TimeUnit.SECONDS);
            String text = new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
            if (!exited) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
                throw new AssertionError("timed out: " + script + "\n" + text + logs());
            }
            return new Result(process.exitValue(), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private void setVariables(Map<String, String> environment) {
        environment.keySet().removeIf(name -> name.matches("(PD|PDCTL|ETCD|XDG)_.*"));
        environment.put("PATH", directory.resolve("bin") + ":" + environment.get("PATH"));
        environment.put("HOME", directory.resolve("home").toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("PD_ADDR", String.join(",", clientUrls()));
        environment.put("GUIDE_HOST", directory.toString());
        environment.put("GUIDE_UNITS", ROOT.resolve("scripts/systemd").toString());
    }

    /** Returns the last lines that each unit has logged, for a failure message. */
    private String logs() {
        return "\n" + attempt("tail -n 12 \"$GUIDE_HOST\"/run/*.log").output();
    }

    @Override
    public void close() {
        stores.forEach(NodeProcess::close);
        attempt("PATH=$GUIDE_HOST/bin:$PATH systemctl kill '*'");
    }
}
