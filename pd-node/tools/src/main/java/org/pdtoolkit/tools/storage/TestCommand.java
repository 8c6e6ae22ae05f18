package org.pdtoolkit.tools.storage;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.pdtoolkit.member.disk.BackendCatalog;
import org.pdtoolkit.member.disk.BackendCatalog.Entry;
import org.pdtoolkit.storage.support.Directories;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code storage test}. The kit runs in its own JVM, whose class path has none of the
 * node's libraries.
 */
@Command(
        name = "test",
        description = {
            "Runs the compatibility kit on a backend's jar. Exits with 1 if a test fails.",
            "A backend that uses only java.nio runs on a simulated disk, with power losses, I/O"
                    + " errors and corruption. Any other backend is tested by killing real"
                    + " processes, and the report lists the guarantees that were not checked."
        },
        footer = "Example: pd-node storage test target/plugin/*.jar")
final class TestCommand extends OfflineCommand {
    /** The system property in which the launcher passes the directory of the kit's jars. */
    private static final String KIT_DIRECTORY = "pd.kit.dir";

    private static final String KIT_MAIN = "org.pdtoolkit.storage.tck.KitRunner";
    private static final String MANIFEST_OPTIONS = "Storage-Kit-Options";

    @Parameters(
            paramLabel = "JAR...",
            hideParamSyntax = true,
            arity = "1..*",
            description = "The backend's jar and its libraries.")
    private List<Path> jars;

    @Option(
            names = "--backend",
            paramLabel = "NAME",
            description = "The backend to test, if the jars have several.")
    private String backend;

    @Option(
            names = "--option",
            paramLabel = "KEY=VALUE",
            description =
                    "Backend option that makes it roll and rewrite its files after a few"
                            + " kilobytes. May be repeated. Overrides the comma-separated list in"
                            + " the attribute "
                            + MANIFEST_OPTIONS
                            + " of the jar's manifest.")
    private Map<String, String> options = new TreeMap<>();

    @Option(
            names = "--long",
            description = "Also run the long tests, with many more crashes. Takes minutes.")
    private boolean longTests;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Entry> entries = BackendCatalog.load(jars.stream().distinct().toList());
        entries.forEach(TestCommand::requireLoaded);
        Entry subject = select(entries);
        Map<String, String> small = manifestOptions(subject.source());
        small.putAll(options);
        requireLoaded(BackendsCommand.tryOpen(subject, small));

        List<String> classPath = new ArrayList<>(List.of(kitDirectory() + "/*"));
        classPath.add(subject.source().toString());
        entries.stream()
                .filter(entry -> entry.provider().isEmpty())
                .forEach(library -> classPath.add(library.source().toString()));
        Path scratch = Files.createTempDirectory("pd-storage-test");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:+UseSerialGC", "-Djava.io.tmpdir=" + scratch));
        command.add("--enable-native-access=ALL-UNNAMED");
        command.addAll(List.of("-cp", String.join(File.pathSeparator, classPath), KIT_MAIN));
        command.add(subject.provider().orElseThrow().getClass().getName());
        command.addAll(List.of(scratch.toString(), longTests ? "long" : "short"));
        small.forEach((key, value) -> command.add(key + "=" + value));
        return (run(command, scratch) == 0 ? ExitCode.OK : ExitCode.FAILED).number();
    }

    private static void requireLoaded(Entry entry) {
        if (entry.problem().isPresent()) {
            throw new OfflineException(
                    ExitCode.FAILED, entry.source() + " was not loaded: " + entry.problem().get());
        }
    }

    private Entry select(List<Entry> entries) {
        List<Entry> found = entries.stream().filter(entry -> entry.provider().isPresent()).toList();
        if (found.isEmpty()) {
            throw usageError("no backend found: none of the jars has " + BackendCatalog.SERVICES);
        }
        List<Entry> chosen =
                found.stream()
                        .filter(entry -> backend == null || entry.name().equals(backend))
                        .toList();
        if (chosen.size() != 1) {
            throw usageError(
                    "choose one of "
                            + found.stream().map(Entry::name).toList()
                            + " with --backend");
        }
        return chosen.get(0);
    }

    private Map<String, String> manifestOptions(Path jar) throws IOException {
        Map<String, String> values = new TreeMap<>();
        try (JarFile file = new JarFile(jar.toFile())) {
            Manifest manifest = file.getManifest();
            String list =
                    manifest == null
                            ? null
                            : manifest.getMainAttributes().getValue(MANIFEST_OPTIONS);
            for (String option : list == null ? new String[0] : list.split(",", -1)) {
                String[] parts = option.strip().split("=", 2);
                if (parts.length != 2) {
                    throw usageError(
                            "%s: invalid %s '%s': expected KEY=VALUE[,...]"
                                    .formatted(jar, MANIFEST_OPTIONS, list));
                }
                values.put(parts[0], parts[1]);
            }
        }
        return values;
    }

    private static String kitDirectory() {
        String directory = System.getProperty(KIT_DIRECTORY, "");
        if (directory.isEmpty() || !Files.isDirectory(Path.of(directory))) {
            throw new OfflineException(
                    ExitCode.FAILED,
                    "the kit's jars are missing in '"
                            + directory
                            + "'; install pd-toolkit again, or run scripts/build --force in a"
                            + " checkout");
        }
        return directory;
    }

    /** Runs the kit. Ends its processes and deletes its files, also after a signal. */
    private int run(List<String> command, Path scratch) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        Thread hook = new Thread(() -> cleanUp(process, scratch));
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            process.getInputStream().transferTo(streams().out());
            return process.waitFor();
        } finally {
            cleanUp(process, scratch);
        }
    }

    private synchronized void cleanUp(Process process, Path scratch) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.toHandle().destroyForcibly();
        process.onExit().join();
        try {
            Directories.deleteAll(scratch);
        } catch (IOException e) {
            streams().err().println("warning: cannot delete " + scratch + ": " + e);
        }
    }
}
