package org.pdtoolkit.tests.http;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.Ports;

/**
 * The program that replays what was recorded with PD, against nodes of ours with the same stores
 * and regions.
 *
 * <p>Needs python3 with grpcio and the folder of sessions (system property {@code pd.golden}, else
 * where the project's shared pages are); the tests skip otherwise, and say what is missing.
 */
final class PdJudge {
    private static final Path SESSIONS =
            Path.of(System.getProperty("pd.golden", "../../../shared/pd-http/golden"));
    private static final Pattern SUM = Pattern.compile("(\\d+) passed, (\\d+) failed");
    private static final int PORTS = 10;

    private final Path directory;

    /**
     * @param directory for logs
     */
    PdJudge(Path directory) throws InterruptedException {
        this.directory = directory;
        if (!Files.isDirectory(SESSIONS)) {
            skip("no recorded sessions in " + SESSIONS);
        }
        List<String> library = List.of("python3", "-c", "import grpc");
        if (run(library, directory.resolve("grpc.log"), 1) != 0) {
            skip("no python3 with grpcio on the PATH");
        }
    }

    static void skip(String reason) {
        System.out.println("What was recorded with PD is skipped: " + reason);
        abort(reason);
    }

    /**
     * Replays sessions.
     *
     * @param sessions names; none for all
     * @param options more of the program's
     * @param deviations names of files in {@code docs}
     * @param passedMin how many cases there are at least
     */
    void replay(
            List<String> sessions,
            List<String> options,
            List<String> deviations,
            int passedMin,
            int minutesMax)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("python3"));
        command.add(SESSIONS.resolve("replay.py").toString());
        command.add("--server");
        // Nothing of ours listens at the status addresses of the recorded stores.
        List<String> flags = List.of("{flags}", "--sync-store-config=false");
        command.add(String.join(" ", NodeProcess.command(flags)));
        command.add("--port-base");
        command.add(Integer.toString(Ports.free(PORTS)));
        for (String file : deviations) {
            command.add("--deviations");
            command.add(Path.of("../docs", file).toString());
        }
        command.addAll(options);
        command.addAll(sessions);
        Path log = directory.resolve("replay.log");
        run(command, log, minutesMax);
        String output = Files.readString(log);
        Matcher sum = SUM.matcher(output);
        assertTrue(sum.find(), output);
        assertTrue(Integer.parseInt(sum.group(1)) >= passedMin, output);
        assertTrue(sum.group(2).equals("0"), output);
    }

    /** The exit code; 127 where there is no such program. */
    private static int run(List<String> command, Path log, int minutesMax)
            throws InterruptedException {
        Process process;
        try {
            process =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(log.toFile())
                            .start();
        } catch (IOException e) {
            return 127;
        }
        if (!process.waitFor(minutesMax, TimeUnit.MINUTES)) {
            process.destroy();
        }
        return process.waitFor();
    }
}
