package org.pdtoolkit.tests.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Ports;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Times pdctl and pd-ctl in turns against one member of pd-node. */
@Command(
        name = "pdctl",
        description =
                "Milliseconds of a short command, and until the shell's prompt, beside pd-ctl.")
final class PdctlBench extends Benchmark {
    private enum Row {
        MEMBER,
        TLS,
        SHELL
    }

    /** Sizes the terminal, and starts the shell after one line of input. */
    private static final String ON_TERMINAL =
            "stty rows 50 cols 160; echo ready; read -r _; exec \"$CTL\" -u \"$URL\" $FLAG";

    @Option(
            names = "--pd-ctl",
            paramLabel = "FILE",
            defaultValue = "${env:PD_CTL}",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "PD's pd-ctl (PD_CTL); without it, only pdctl is measured.")
    private Path pdCtl;

    @Option(
            names = "--rows",
            split = ",",
            description = "The command 'member', the same under mutual TLS, and the shell.")
    private List<Row> rows = List.of(Row.values());

    @Option(names = "--runs", description = "Runs of each program.")
    private int runs = 20;

    @Override
    void run() throws Exception {
        Map<String, String> programs = new LinkedHashMap<>(Map.of(OURS, Programs.PDCTL));
        if (pdCtl != null) {
            programs.put(THEIRS, program(pdCtl, "pd-ctl", "--pd-ctl"));
        }
        List<String> tls = ProcessCluster.flags(certificates());
        int port = Ports.free(2);
        String url = "http://127.0.0.1:" + port;
        String tlsUrl = "https://127.0.0.1:" + (port + 1);
        List<String> flags = new ArrayList<>(ProcessCluster.flags(tlsFiles("server")));
        flags.add("--client-urls=" + url + "," + tlsUrl);
        try (ProcessCluster cluster =
                cluster(Programs.NODE, 1, "", Optional.empty(), flags.toArray(String[]::new))) {
            cluster.start();
            cluster.node("pd1")
                    .awaitWhileAlive(
                            "a leader", () -> !Programs.get(url + "/pd/api/v1/leader").isEmpty());
            for (int run = -1; run < runs; run++) {
                for (Row row : rows) {
                    for (String system : programs.keySet()) {
                        String program = programs.get(system);
                        double millis =
                                switch (row) {
                                    case MEMBER -> member(program, url, List.of());
                                    case TLS -> member(program, tlsUrl, tls);
                                    case SHELL -> prompt(program, url, system.equals(OURS));
                                };
                        // The first run warms the page cache.
                        if (run >= 0) {
                            record(
                                    row == Row.MEMBER
                                            ? "pdctl"
                                            : "pdctl " + row.name().toLowerCase(Locale.ROOT),
                                    system,
                                    millis);
                        }
                    }
                }
            }
        }
    }

    private static double member(String program, String url, List<String> flags)
            throws IOException, InterruptedException {
        List<String> words = flags.stream().flatMap(flag -> Stream.of(flag.split("=", 2))).toList();
        long from = System.nanoTime();
        String output = Programs.output(program, "-u", url, words, "member");
        double millis = Timing.millisSince(from);
        Programs.last("(\"pd1\")", output);
        return millis;
    }

    /** Starts the shell on a pseudo-terminal of script(1), and times it until its prompt. */
    private double prompt(String program, String url, boolean ours)
            throws IOException, InterruptedException {
        ProcessBuilder command = Programs.command("script", "-qec", ON_TERMINAL, "/dev/null");
        command.environment()
                .putAll(
                        Map.of(
                                "CTL",
                                program,
                                "URL",
                                url,
                                "FLAG",
                                ours ? "" : "-i",
                                "SHELL",
                                "/bin/sh",
                                "TERM",
                                "xterm-256color",
                                "HOME",
                                directory.toString()));
        Process terminal = command.redirectInput(ProcessBuilder.Redirect.PIPE).start();
        CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES).execute(terminal::destroy);
        type(terminal, "", "ready");
        long from = System.nanoTime();
        type(terminal, "\n", ours ? "> " : "»");
        double millis = Timing.millisSince(from);
        type(terminal, "member\r", "pd1");
        Programs.kill(terminal.toHandle());
        terminal.waitFor();
        return millis;
    }

    private static void type(Process terminal, String keys, String expected) throws IOException {
        terminal.outputWriter().write(keys);
        terminal.outputWriter().flush();
        BufferedReader reader = terminal.inputReader(StandardCharsets.UTF_8);
        StringBuilder screen = new StringBuilder();
        while (screen.indexOf(expected, screen.length() - expected.length()) < 0) {
            int next = reader.read();
            if (next < 0) {
                throw new IOException("the terminal shows no '" + expected + "': " + screen);
            }
            screen.append((char) next);
        }
    }
}
