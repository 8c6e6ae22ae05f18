package org.pdtoolkit.ctl.command.migrate;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.JsonFile;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Console;

/** Runs {@code tiup} on this machine, and finds its files. */
final class Tiup {
    private final Console console;

    private record Result(int exit, String out, String err) {}

    Tiup(Invocation call) {
        console = call.session().console();
    }

    private Path home() {
        String home = console.env("TIUP_HOME");
        return home.isEmpty() ? Path.of(console.env("HOME"), ".tiup") : Path.of(home);
    }

    TiupCluster cluster(String name) {
        if (!name.matches("\\w[\\w.-]*")) {
            throw CtlException.usage(
                    "invalid cluster name '" + name + "'", "'tiup cluster list' shows the names");
        }
        return new TiupCluster(name, home().resolve("storage/cluster/clusters").resolve(name));
    }

    /** Returns the directory or URL of the current mirror. */
    String mirror() {
        return succeed(List.of("mirror", "show")).strip();
    }

    /** Returns the checksum of the mirror's {@code pd} with this package's version and platform. */
    Optional<String> publishedChecksum(TiupPackage archive) {
        // The list has no checksums, but it refreshes TiUP's verified copy of the manifest.
        List<String> list = List.of("list", "pd");
        Result result = run(list);
        if (result.exit() != 0 && result.err().contains("unknown component")) {
            return Optional.empty();
        }
        requireSuccess(list, result);
        record Hashes(String sha256) {}
        record Version(Hashes hashes) {}
        record Signed(Map<String, Map<String, Version>> platforms) {}
        record Manifest(Signed signed) {}
        Manifest manifest =
                Json.read(
                        Manifest.class,
                        JsonFile.read(home().resolve("manifests/pd.json").toString()).text());
        return Optional.ofNullable(manifest.signed.platforms.get(archive.platform()))
                .map(versions -> versions.get(archive.version()))
                .map(found -> found.hashes.sha256);
    }

    boolean isPublished(TiupPackage archive) {
        return publishedChecksum(archive).equals(Optional.of(archive.sha256()));
    }

    /** Returns the ids of a cluster's PD members, which are HOST:PORT. */
    List<String> members(String cluster) {
        return succeed(List.of("cluster", "display", cluster, "-R", "pd"))
                .replaceAll("\033\\[[0-9;]*m", "")
                .lines()
                .map(line -> line.strip().split("\\s+", 3))
                .filter(words -> words.length > 1 && words[1].equals("pd"))
                .map(words -> words[0])
                .toList();
    }

    /** Runs tiup, and returns its standard output. */
    String succeed(List<String> arguments) {
        Result result = run(arguments);
        requireSuccess(arguments, result);
        return result.out();
    }

    private static void requireSuccess(List<String> arguments, Result result) {
        if (result.exit() != 0) {
            String text = result.err().isBlank() ? result.out() : result.err();
            throw CtlException.failed(
                    "'tiup "
                            + String.join(" ", arguments)
                            + "' failed: "
                            + text.strip().replaceAll("\\s+", " "),
                    "run that command to see its whole output");
        }
    }

    private Result run(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(program()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("TIUP_HOME", home().toAbsolutePath().toString());
        try {
            Path errors = Files.createTempFile("pdctl-tiup", null);
            try {
                Process process = builder.redirectError(errors.toFile()).start();
                process.getOutputStream().close();
                String out =
                        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                int exit = process.onExit().join().exitValue();
                return new Result(
                        exit, out, new String(Files.readAllBytes(errors), StandardCharsets.UTF_8));
            } finally {
                Files.delete(errors);
            }
        } catch (IOException e) {
            throw CtlException.failed(
                    "cannot run tiup: " + e.getMessage(), "check TiUP's installation", e);
        }
    }

    private String program() {
        return Stream.of(console.env("PATH").split(":", -1))
                .map(directory -> Path.of(directory, "tiup"))
                .filter(file ->
                        file.isAbsolute() && Files.isRegularFile(file) && Files.isExecutable(file))
                .map(Path::toString)
                .findFirst()
                .orElseThrow(() ->
                        CtlException.refused(
                                "tiup is not on the PATH",
                                "run this command on TiUP's control machine"));
    }
}
