package org.pdtoolkit.tests.guides;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Prepares a {@link ScratchSystem} for the archive of {@code scripts/package --tiup}. */
final class TiupArchive {
    private TiupArchive() {}

    /** Builds the archive, puts it into the system's working directory, and hides every Java. */
    static void provide(ScratchSystem system, Path directory) {
        Path built = Packages.archive().resolveSibling("tiup");
        new Shell(directory, List.of())
                .run(
                        "'%s/pd-node/dist/tiup' '%s' '%s'"
                                .formatted(GuideHost.ROOT, Packages.archive(), built));
        // Process 1 of the system still has the root directory of this machine.
        system.run(
                """
                cp '/proc/1/root%s'/pd-toolkit-*-tiup.tar.gz .
                for java in /usr/lib/jvm /etc/java-*; do mount -t tmpfs hidden "$java"; done
                if java -version; then exit 1; fi
                """
                        .formatted(built));
    }

    /** Installs a script from the resources in {@code deploy} as a command. */
    static void installCommand(ScratchSystem system, String name) throws IOException {
        write(system, "/usr/local/bin/" + name, resource(name));
    }

    /**
     * Installs the script that starts a member: the file that an environment variable names, or
     * else this project's equivalent.
     */
    static void installStartScript(ScratchSystem system, String name, String variable)
            throws IOException {
        String original = System.getenv(variable);
        String text = original == null ? resource(name) : Files.readString(Path.of(original));
        write(system, "/stand-ins/" + name, text);
    }

    static void write(ScratchSystem system, String path, String text) {
        system.run("install /dev/stdin " + path + " <<'END'\n" + text + "\nEND");
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = TiupArchive.class.getResourceAsStream("deploy/" + name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
