package org.pdtoolkit.ctl.cli;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Runs the offline tools of {@code pd-node}, whose classes pdctl does not have. */
public final class NodeProgram {
    private NodeProgram() {}

    /**
     * Runs a tool that prints one line of JSON, and returns that line.
     *
     * @throws IOException if pd-node cannot be run or fails
     */
    public static String json(Redirect input, String... arguments) throws IOException {
        String program = pdNode();
        Process process =
                new ProcessBuilder(Stream.concat(Stream.of(program), Stream.of(arguments)).toList())
                        .redirectInput(input)
                        .redirectErrorStream(true)
                        .start();
        try {
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            // The JVM may print notes before the result.
            String last = output.strip().lines().reduce("", (earlier, line) -> line);
            if (process.onExit().join().exitValue() == 0
                    && (last.startsWith("[") || last.startsWith("{"))) {
                return last;
            }
            throw new IOException(program + " failed: " + output.strip());
        } finally {
            process.destroy();
        }
    }

    /** Returns the launcher that was installed with this pdctl, or else the one on the path. */
    private static String pdNode() throws IOException {
        URL jar = NodeProgram.class.getProtectionDomain().getCodeSource().getLocation();
        for (Path at = Path.of(URI.create(jar.toString())).toRealPath();
                at != null;
                at = at.getParent()) {
            if (at.endsWith("pdctl")) {
                Path launcher = at.resolveSibling("scripts/pd-node");
                return Files.isExecutable(launcher) ? launcher.toString() : "pd-node";
            }
        }
        return "pd-node";
    }
}
