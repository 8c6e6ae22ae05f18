package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs Bash scripts without access to the programs of the checkout, unlike {@link GuideHost}.
 *
 * @param home the working and home directory
 * @param wrapper the command that starts Bash, for example as another user
 */
record Shell(Path home, List<String> wrapper) {
    /** Long enough for a whole build on a busy machine. */
    private static final long TIMEOUT_MINUTES = 40;

    /** Runs a script, which must succeed, and returns its output without the last line break. */
    String run(String script) {
        GuideHost.Result result = attempt(script);
        assertEquals(0, result.exitCode(), () -> script + "\n" + result.output());
        return result.output().stripTrailing();
    }

    boolean succeeds(String script) {
        return attempt(script).exitCode() == 0;
    }

    /** Runs a script up to its first failing command. */
    GuideHost.Result attempt(String script) {
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(List.of("bash", "-euo", "pipefail", "-c", script));
        ProcessBuilder builder = new ProcessBuilder(command).directory(home.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.matches("(PD|PDCTL|ETCD|XDG)_.*"));
        environment.put("HOME", home.toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        try {
            Path output = Files.createTempFile(home, "output", "");
            Process process =
                    builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
            process.getOutputStream().close();
            if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
                throw new AssertionError("timed out: " + script + "\n" + Files.readString(output));
            }
            return new GuideHost.Result(process.exitValue(), Files.readString(output));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
