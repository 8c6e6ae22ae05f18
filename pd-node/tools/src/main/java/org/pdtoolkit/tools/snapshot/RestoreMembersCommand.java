package org.pdtoolkit.tools.snapshot;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.OfflineCommand;
import org.pdtoolkit.tools.storage.OfflineException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code snapshot restore-members} for the migration script. One process serves the
 * rehearsal and the move, so that the restore during the pause runs in a warm JVM.
 */
@Command(
        name = "restore-members",
        hidden = true,
        description = {
            "Builds the data directories of all members, DIR/0, DIR/1 and so on, for the"
                    + " script from 'pdctl migrate plan'. Reads the path of a snapshot from each"
                    + " line of standard input, and prints 'restored' when its directories are"
                    + " complete.",
            "No ids or timestamps are skipped, so the snapshot must have every write of the"
                    + " cluster. To restore a backup, use 'restore'."
        },
        footer =
                "Example: pd-node snapshot restore-members --for pd-node --output new"
                        + " --token t1 pd1=http://10.0.0.1:2380")
final class RestoreMembersCommand extends OfflineCommand {
    private static final String PD_NODE = "pd-node";
    private static final String PD_SERVER = "pd-server";

    /** A restore needs up to this many times the snapshot's size on the heap. */
    private static final int HEAP_FACTOR = 7;

    private static final int KEY_BYTES_MAX = 4096;

    @Option(
            names = "--for",
            paramLabel = "PROGRAM",
            required = true,
            description = "pd-node, or pd-server, which needs etcdutl.")
    private String program;

    @Option(
            names = "--output",
            paramLabel = "DIR",
            required = true,
            description = "Directory for the data directories, which must not exist yet.")
    private Path output;

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            required = true,
            description = "Initial cluster token of the new cluster.")
    private String token;

    @Option(
            names = "--pd-version",
            paramLabel = "VERSION",
            description = "With --for pd-server, its version; see 'convert'.")
    private String version;

    @Option(
            names = "--encrypt-with",
            paramLabel = "FILE",
            description = "File or pipe with the master key for pd-node's directories.")
    private Path keyFile;

    /** The content of that file, which each restore gets on its standard input. */
    private byte[] key = {};

    @Parameters(
            paramLabel = "NAME=URL,...",
            arity = "1..*",
            description = "Name and peer URLs of each member.")
    private List<String> members;

    @Override
    public Integer call() throws IOException {
        if (!Set.of(PD_NODE, PD_SERVER).contains(program)) {
            throw usageError("invalid --for '" + program + "': expected pd-node or pd-server");
        }
        for (String member : members) {
            if (member.indexOf('=') < 1) {
                throw usageError("invalid member '" + member + "': expected NAME=URL");
            }
        }
        if (keyFile != null) {
            try (InputStream content = new FileInputStream(keyFile.toFile())) {
                key = content.readNBytes(KEY_BYTES_MAX);
            }
        }
        BufferedReader in =
                new BufferedReader(new InputStreamReader(streams().in(), StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            restoreAll(Path.of(line));
            streams().out().println("restored");
            streams().out().flush();
        }
        return ExitCode.OK.number();
    }

    private void restoreAll(Path snapshot) throws IOException {
        Files.createDirectories(output);
        Path input = program.equals(PD_NODE) ? snapshot : convert(snapshot);
        IntStream indexes = IntStream.range(0, members.size());
        boolean fit =
                Files.size(input) * members.size() * HEAP_FACTOR < Runtime.getRuntime().maxMemory();
        // Each restore returns its failure, so that none still runs when the command exits.
        List<String> failures =
                (fit ? indexes.parallel() : indexes)
                        .mapToObj(index -> restore(input, index))
                        .flatMap(Optional::stream)
                        .toList();
        if (!failures.isEmpty()) {
            throw new OfflineException(ExitCode.FAILED, failures.get(0));
        }
    }

    private Path convert(Path snapshot) throws IOException {
        Path converted = output.resolve("etcd.db");
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "convert",
                                snapshot.toString(),
                                "--to=etcd",
                                "--plaintext",
                                "--output=" + converted));
        if (version != null) {
            arguments.add("--pd-version=" + version);
        }
        Optional<String> failure = runTool(arguments);
        if (failure.isPresent()) {
            throw new IOException(failure.get());
        }
        return converted;
    }

    private Optional<String> restore(Path snapshot, int index) {
        String[] member = members.get(index).split("=", 2);
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "restore",
                                snapshot.toString(),
                                "--name=" + member[0],
                                "--data-dir=" + output.resolve(Integer.toString(index)),
                                "--initial-cluster=" + initialCluster(),
                                "--initial-cluster-token=" + token,
                                "--initial-advertise-peer-urls=" + member[1]));
        if (program.equals(PD_NODE)) {
            arguments.addAll(List.of("--id-margin=0", "--timestamp-margin=0"));
            if (keyFile != null) {
                arguments.add("--encrypt-with=-");
            }
            return runTool(arguments);
        }
        arguments.addAll(0, List.of("etcdutl", "snapshot"));
        return runProgram(arguments);
    }

    /** Repeats a member's name before each of its URLs. */
    private String initialCluster() {
        return members.stream()
                .map(member ->
                        member.replace(",", "," + member.substring(0, member.indexOf('=') + 1)))
                .collect(Collectors.joining(","));
    }

    /** Runs another subcommand of {@code snapshot}, and returns its output if it fails. */
    private Optional<String> runTool(List<String> arguments) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, StandardCharsets.UTF_8);
        int code =
                SnapshotCommand.run(
                        arguments.toArray(String[]::new), new ByteArrayInputStream(key), out, out);
        return code == 0
                ? Optional.empty()
                : Optional.of(text.toString(StandardCharsets.UTF_8).strip());
    }

    private static Optional<String> runProgram(List<String> command) {
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String text =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.onExit().join().exitValue() == 0
                    ? Optional.empty()
                    : Optional.of(command.get(0) + " failed: " + text.strip());
        } catch (IOException e) {
            return Optional.of(e.getMessage());
        }
    }
}
