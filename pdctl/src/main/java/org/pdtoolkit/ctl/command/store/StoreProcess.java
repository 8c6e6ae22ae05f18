package org.pdtoolkit.ctl.command.store;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.render.Console;

/**
 * The user's shell command, running for one store. The store's values reach it only through the
 * environment.
 *
 * <p>The output goes to a deleted temporary file, from which pdctl copies it to standard error. A
 * pipe would end a store that the command has started in the background, once pdctl exits.
 */
final class StoreProcess implements AutoCloseable {
    private static final String LABEL = "STORE_LABEL_";
    private static final int LINE_BYTES_MAX = 8_192;
    private static final int COPY_BYTES_MAX = 1 << 20;

    private final String name;
    private final Console console;
    private final Process process;
    private final InputStream output;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    StoreProcess(String command, StoreStatus store, Console console) {
        this.name = store.name();
        this.console = console;
        try {
            ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", command);
            describe(store, builder.environment());
            Path log = Files.createTempFile("pdctl-restart", ".log");
            try {
                output = Files.newInputStream(log);
                process =
                        builder.redirectInput(new File("/dev/null"))
                                .redirectErrorStream(true)
                                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                                .start();
            } finally {
                Files.delete(log);
            }
        } catch (IOException | IllegalArgumentException e) {
            throw CtlException.failed(
                    "cannot run the command for " + name + ": " + e.getMessage(), "", e);
        }
    }

    private static void describe(StoreStatus store, Map<String, String> environment) {
        environment.keySet().removeIf(variable -> variable.startsWith(LABEL));
        environment.put("STORE_ID", Long.toUnsignedString(store.id()));
        environment.put("STORE_ADDRESS", store.address());
        environment.put("STORE_ENGINE", store.info().kind().engine());
        environment.put(
                "STORE_HOST",
                store.address().replaceFirst(":[0-9]+$", "").replaceFirst("^\\[(.*)]$", "$1"));
        environment.put("STORE_STATUS_ADDRESS", store.statusAddress());
        environment.put(
                "STORE_LABELS",
                store.labels().entrySet().stream()
                        .map(label -> label.getKey() + "=" + label.getValue())
                        .collect(Collectors.joining(",")));
        store.labels()
                .forEach((key, value) ->
                        environment.put(
                                LABEL + key.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_"),
                                value));
    }

    /** Prints the new output, and returns whether the command has exited. */
    boolean poll() {
        boolean exited = !process.isAlive();
        try {
            for (byte next : output.readNBytes(COPY_BYTES_MAX)) {
                if (next != '\n') {
                    line.write(next);
                }
                if (next == '\n' || line.size() >= LINE_BYTES_MAX) {
                    printLine();
                }
            }
        } catch (IOException e) {
            console.note("warning: cannot read the output for " + name + ": " + e.getMessage());
        }
        if (exited && line.size() > 0) {
            printLine();
        }
        return exited;
    }

    private void printLine() {
        console.note("  " + name + " | " + line.toString(StandardCharsets.UTF_8).stripTrailing());
        line.reset();
    }

    /** Returns why the command has not succeeded, or an empty string. */
    String failure() {
        if (process.isAlive()) {
            return "the command for " + name + " is still running at the --wait limit";
        }
        int exit = process.exitValue();
        return exit == 0 ? "" : "the command for " + name + " exited with " + exit;
    }

    /** Sends SIGTERM to the command and its children if it still runs. */
    @Override
    public void close() {
        if (process.isAlive()) {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroy();
            children.forEach(ProcessHandle::destroy);
        }
        try {
            output.close();
        } catch (IOException e) {
            // The file was only read.
        }
    }
}
