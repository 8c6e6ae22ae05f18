package org.pdtoolkit.storage.tck;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/** The main class of {@code pd-node storage test}, which runs the kit without a build tool. */
final class KitRunner implements TestExecutionListener {
    private static final int MESSAGE_CHARS_MAX = 1000;
    private static final int FRAMES_MAX = 4;

    private static KitProcess.Arguments arguments;
    private static boolean simulated;

    private final PrintStream out = System.out;
    private int passed;
    private int failed;
    private int skipped;

    /** The kit for the backend that the command line names. */
    static final class Subject extends StorageKit {
        @Override
        public StorageProvider provider() {
            return arguments.provider();
        }

        @Override
        public Map<String, String> smallOptions() {
            return arguments.options();
        }

        @Override
        public boolean runsOnSimulatedDisk() {
            return simulated;
        }
    }

    private KitRunner() {}

    /**
     * Takes {@link KitProcess.Arguments} with an empty directory, and the task {@code long} or
     * {@code short}. Exits with 0 if the backend passes, and with 1 otherwise.
     */
    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        arguments = KitProcess.Arguments.parse(args);
        Optional<String> obstacle =
                simulationObstacle(
                        arguments.provider(), arguments.options(), arguments.directory());
        simulated = obstacle.isEmpty();
        String name = arguments.provider().name();
        System.out.println(
                obstacle.map(why -> "testing " + name + " by killing real processes: " + why)
                        .orElse("testing " + name + " on the simulated disk"));

        LauncherDiscoveryRequestBuilder request =
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectClass(Subject.class));
        if (!arguments.task().equals("long")) {
            request.filters(TagFilter.excludeTags("long"));
        }
        KitRunner runner = new KitRunner();
        LauncherFactory.create().execute(request.build(), runner);
        System.exit(runner.printResult(name) ? 0 : 1);
    }

    /**
     * Returns why a backend cannot run on the simulated disk, or empty if it can.
     *
     * <p>Native code uses the real file system even for a simulated path. The simulated path is
     * therefore named like a real directory under {@code scratch}, so that no other is written to.
     */
    static Optional<String> simulationObstacle(
            StorageProvider provider, Map<String, String> options, Path scratch)
            throws IOException {
        Path real = Files.createDirectories(scratch.toAbsolutePath().resolve("probe"));
        try {
            try (Storage storage =
                    provider.open(new SimulatedDisk().path(real.toString()), options)) {
                storage.log().initialize(KitData.METADATA);
                storage.ordered().sync();
            }
            try (Storage storage =
                    provider.open(new SimulatedDisk().path(real.toString()), options)) {
                return storage.log().metadata().isPresent() || DirectorySize.of(real) > 0
                        ? Optional.of("it stores data without java.nio")
                        : Optional.empty();
            }
        } catch (RuntimeException e) {
            boolean unsupported =
                    e instanceof UnsupportedOperationException
                            || e instanceof ProviderMismatchException;
            return Optional.of(
                    (unsupported
                                    ? "it needs the real file system: "
                                    : "it fails on the simulated disk: ")
                            + e);
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            failed++;
            out.println("FAILED " + test.getLegacyReportingName());
            result.getThrowable().ifPresent(this::printFailure);
        } else if (test.isTest() && result.getStatus() == TestExecutionResult.Status.ABORTED) {
            skipped++;
        } else if (test.isTest()) {
            passed++;
        }
    }

    /** Prints each exception of the chain with its first frames outside of JUnit and the JDK. */
    private void printFailure(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message =
                    cause instanceof AssertionError ? cause.getMessage() : cause.toString();
            message = String.valueOf(message);
            if (message.length() > MESSAGE_CHARS_MAX) {
                message = message.substring(0, MESSAGE_CHARS_MAX) + "...";
            }
            out.print(((cause == failure ? "" : "caused by ") + message).indent(2));
            Arrays.stream(cause.getStackTrace())
                    .filter(frame -> !frame.getClassName().matches("(org\\.junit|java|jdk)\\..*"))
                    .limit(FRAMES_MAX)
                    .forEach(frame -> out.println("    at " + frame));
        }
    }

    /** Prints the last line, and returns whether the backend has passed. */
    private boolean printResult(String name) {
        boolean success = failed == 0 && passed > 0;
        String result = KitCounts.hasUnchecked() ? "passed the tests that could run" : "passed";
        if (!success
                && arguments.options().isEmpty()
                && !arguments.provider().options().isEmpty()) {
            out.println(
                    "hint: the tests of disk usage need options that keep the backend's files"
                            + " small; pass them with --option");
        }
        out.println(
                "%s %s: %s passed, %s failed, %s skipped"
                        .formatted(name, success ? result : "FAILED", passed, failed, skipped));
        return success;
    }
}
