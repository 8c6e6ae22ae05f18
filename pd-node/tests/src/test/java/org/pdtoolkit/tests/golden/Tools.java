package org.pdtoolkit.tests.golden;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The client programs needed to replay a {@link RecordingSet}.
 *
 * @param client the command line of etcdctl or pdctl; empty if the replay script sends all requests
 *     itself
 * @param unsupportedCases cases that fail with the installed etcdctl against any server
 */
record Tools(List<String> client, Set<String> unsupportedCases) {
    private static final Path PDCTL_JARS = Path.of("../../pdctl/target/dist/lib");
    private static final Pattern ETCDCTL_VERSION = Pattern.compile("etcdctl version: 3\\.(\\d+)");

    private static final List<String> PDCTL_JVM_FLAGS =
            List.of(
                    "-Xmx256m",
                    "-Xlog:disable",
                    "-XX:+UseG1GC",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:CompileThresholdScaling=10",
                    "-XX:-UsePerfData",
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:ArchiveRelocationMode=0");

    /**
     * pdctl commands that are run to build its class-data archive. They load most of the classes
     * that the recorded commands need.
     */
    private static final List<String> TRAINING_COMMANDS =
            List.of("region --jq .count", "store", "config show", "log info", "help", "store x");

    /** Minor version of the oldest etcdctl whose output has the recorded format. */
    private static final int ETCDCTL_MINOR = 6;

    /** Finds the tools, or skips the calling test with the name of the missing prerequisite. */
    static Tools assumeInstalled(RecordingSet set) throws IOException, InterruptedException {
        assumeTrue(Files.isDirectory(set.folder()), "shared folder not found: " + set.folder());
        assumeTrue(output("python3", "-c", "").isPresent(), "python3 is not installed");
        if (set == RecordingSet.ETCD) {
            return etcdctl();
        }
        assumeTrue(
                output("python3", "-c", "import grpc, google.protobuf").isPresent(),
                "the Python packages in .ci/requirements.txt are not installed");
        return new Tools(set == RecordingSet.CTL ? pdctl() : List.of(), Set.of());
    }

    private static Tools etcdctl() throws IOException, InterruptedException {
        Matcher version = ETCDCTL_VERSION.matcher(output("etcdctl", "version").orElse(""));
        assumeTrue(version.find(), "etcdctl is not installed");
        int minor = Integer.parseInt(version.group(1));
        if (minor >= ETCDCTL_MINOR) {
            return new Tools(List.of("etcdctl"), Set.of());
        }
        String list = "etcdctl-3." + minor + ".txt";
        assumeTrue(
                Tools.class.getResource(list) != null,
                "etcdctl 3." + minor + " is not supported; install 3.6 or later");
        return new Tools(
                List.of("etcdctl"),
                Deviations.resourceLines(list).stream()
                        .flatMap(Tools::caseIds)
                        .collect(Collectors.toSet()));
    }

    /**
     * Expands a line with a scenario name and case numbers, such as {@code kv-basic 003 017}, into
     * case ids.
     */
    private static Stream<String> caseIds(String line) {
        String[] words = line.split(" ");
        return Stream.of(words).skip(1).map(number -> words[0] + "-" + number);
    }

    /**
     * Returns the command line that runs pdctl. The replay starts pdctl more than 800 times, so a
     * class-data archive is used to speed up startup, if one can be created.
     */
    private static List<String> pdctl() throws IOException, InterruptedException {
        Path jars = PDCTL_JARS.toAbsolutePath().normalize();
        assumeTrue(Files.isDirectory(jars), "pdctl is not packaged: " + jars);
        Path folder = Files.createDirectories(Replay.OUTPUT);
        Path classes = folder.resolve("pdctl.classes");
        String archive = "-XX:SharedArchiveFile=" + folder.resolve("pdctl.jsa");
        Path script = Files.write(folder.resolve("pdctl.txt"), TRAINING_COMMANDS);
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        server.createContext("/", Tools::respondWithEmptyObject);
        server.start();
        try {
            List<String> training = pdctl(jars, "-XX:DumpLoadedClassList=" + classes);
            training.addAll(List.of("-u", "http://127.0.0.1:" + server.getAddress().getPort()));
            training.addAll(List.of("--continue-on-error", "--file", script.toString()));
            output(training.toArray(String[]::new));
        } finally {
            server.stop(0);
        }
        output(
                pdctl(jars, "-Xshare:dump", "-XX:SharedClassListFile=" + classes, archive)
                        .toArray(String[]::new));
        return pdctl(jars, archive);
    }

    private static List<String> pdctl(Path jars, String... jvmFlags) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(PDCTL_JVM_FLAGS);
        command.addAll(List.of(jvmFlags));
        command.addAll(List.of("-cp", jars + File.separator + "*", "org.pdtoolkit.ctl.Main"));
        return command;
    }

    private static void respondWithEmptyObject(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write("{}".getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Returns the output of a command, or empty if the command is missing or fails. */
    private static Optional<String> output(String... command) throws InterruptedException {
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            String text =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.waitFor() == 0 ? Optional.of(text) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
