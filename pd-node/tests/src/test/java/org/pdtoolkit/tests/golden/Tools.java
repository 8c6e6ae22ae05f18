package org.pdtoolkit.tests.golden;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.tests.process.Pdctl;

/**
 * The client programs needed to replay a {@link RecordingSet}.
 *
 * @param client the command line of etcdctl or pdctl; empty if the replay script sends all requests
 *     itself
 * @param unsupportedCases cases that fail with the installed etcdctl against any server
 */
record Tools(List<String> client, Set<String> unsupportedCases) {

    private static final Pattern ETCDCTL_VERSION = Pattern.compile("etcdctl version: 3\\.(\\d+)");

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
        if (set != RecordingSet.CTL) {
            return new Tools(List.of(), Set.of());
        }
        Pdctl.assumePackaged();
        return new Tools(Pdctl.command(), Set.of());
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
