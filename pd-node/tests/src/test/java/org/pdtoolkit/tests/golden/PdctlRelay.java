package org.pdtoolkit.tests.golden;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.tests.process.Pdctl;

/**
 * Runs pdctl in this JVM for {@code play.py}. Each line of the player's standard output is a
 * command in JSON, and gets a {@link Pdctl.Output} as one line of its standard input.
 */
final class PdctlRelay {
    private static final ObjectMapper JSON = new ObjectMapper();

    record Command(List<String> arguments, Map<String, String> environment) {}

    private PdctlRelay() {}

    /** Serves the player in the background until it exits. */
    static void serve(Process player) {
        Thread thread = new Thread(() -> relay(player), "pdctl-relay");
        thread.setDaemon(true);
        thread.start();
    }

    /** A failure closes the player's input, so the player fails too instead of waiting. */
    private static void relay(Process player) {
        try (BufferedReader commands = player.inputReader(StandardCharsets.UTF_8);
                Writer outputs = player.outputWriter(StandardCharsets.UTF_8)) {
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                Command command = JSON.readValue(line, Command.class);
                Pdctl.Output output = Pdctl.inProcess(command.environment(), command.arguments());
                outputs.write(JSON.writeValueAsString(output) + "\n");
                outputs.flush();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
