package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.pdtoolkit.tests.support.Await;

/** Makes a few regions load as slowly as millions do, with leases on their files. Needs python3. */
public final class HeldRegions implements AutoCloseable {
    /**
     * A lease delays the opening of a file for at most /proc/sys/fs/lease-break-time, usually 45 s.
     */
    private static final String SCRIPT =
            """
            import fcntl, signal, sys
            signal.signal(signal.SIGIO, signal.SIG_IGN)
            held = [open(name, "r+b") for name in sys.argv[1:]]
            for file in held:
                fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_WRLCK)
            print(flush=True)
            sys.stdin.read()
            """;

    private final Process holder;

    /** Holds the region files in the data directories of stopped members. */
    public HeldRegions(List<Path> directories) throws IOException {
        this(directories.stream().flatMap(data -> awaitFiles(data).stream()));
    }

    private HeldRegions(Stream<String> files) throws IOException {
        List<String> names = files.toList();
        List<String> command = new ArrayList<>(List.of("python3", "-c", SCRIPT));
        command.addAll(names);
        holder = start(command);
        assertEquals('\n', holder.getInputStream().read(), "cannot lease " + names);
    }

    /** Holds only the oldest region file of a stopped member, which a load reads last. */
    public static HeldRegions oldest(Path data) throws IOException {
        return new HeldRegions(awaitFiles(data).stream().sorted().limit(1));
    }

    private static Process start(List<String> command) {
        try {
            return new ProcessBuilder(command).start();
        } catch (IOException e) {
            return Assumptions.abort("python3 is not installed");
        }
    }

    /** Waits until a member has stored regions. */
    public static List<String> awaitFiles(Path data) {
        File regions = data.resolve("regions").toFile();
        File[] files =
                Await.value(
                        "a region file",
                        () -> regions.listFiles((parent, name) -> name.endsWith(".regions")),
                        found -> found != null && found.length > 0);
        return Stream.of(files).map(File::toString).toList();
    }

    /** Adds empty region files. A member opens them one by one, so their delays add up. */
    public static void addFiles(Path data, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            Files.createFile(data.resolve("regions/%07x.regions".formatted(0x1000 + i)));
        }
    }

    /** Lets the load continue. */
    public void release() {
        holder.destroy();
    }

    @Override
    public void close() {
        release();
    }
}
