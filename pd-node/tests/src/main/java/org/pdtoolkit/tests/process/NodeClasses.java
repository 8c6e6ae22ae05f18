package org.pdtoolkit.tests.process;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.pdtoolkit.tests.support.Await;

/**
 * The class path of test nodes, and a class-data archive that cuts their startup CPU time to a
 * third. The test suite starts hundreds of nodes.
 *
 * <p>The JVM can archive only classes from jars. Nodes start without the archive if archiving
 * fails, or if the modules are directories, as in an IDE, unless the system property {@code
 * test.packaged} says that the jars are current.
 */
public final class NodeClasses {
    static final String MAIN = "org.pdtoolkit.server.Main";
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final Path FOLDER = Path.of("target", "classes-of-nodes").toAbsolutePath();
    private static final List<String> FLAGS = flags(List.of(), FOLDER);

    private NodeClasses() {}

    /** Returns the JVM flags for running the unmodified server. */
    static List<String> flags() {
        return FLAGS;
    }

    /** Returns the JVM flags for running the server with {@code jar} first on the class path. */
    public static List<String> flagsWithOverrides(Path jar) {
        return flags(List.of(jar.toString()), jar.resolveSibling("classes-of-nodes"));
    }

    private static List<String> flags(List<String> first, Path folder) {
        List<String> all = List.of(System.getProperty("java.class.path").split(File.pathSeparator));
        List<String> jars = ofProduct();
        boolean packaged =
                Boolean.getBoolean("test.packaged")
                        || all.stream().anyMatch(entry -> entry.contains("pd-server-"));
        if (packaged && !jars.isEmpty()) {
            try {
                return List.of(
                        "-Xlog:cds*=off",
                        "-XX:SharedArchiveFile=" + archive(first, jars, folder),
                        "-cp",
                        classPath(first, jars));
            } catch (IOException | IllegalStateException e) {
                System.err.println("starting nodes without a class-data archive: " + e);
            }
        }
        return List.of("-cp", classPath(first, all));
    }

    /**
     * Returns the jars of the distribution, with this project's jars before the third-party ones.
     */
    private static List<String> ofProduct() {
        Path lib;
        try {
            URI tests =
                    NodeClasses.class.getProtectionDomain().getCodeSource().getLocation().toURI();
            lib = Path.of(tests).resolve("../../../server/target/dist/lib").normalize();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
        File[] jars = lib.toFile().listFiles();
        return jars == null
                ? List.of()
                : Stream.of(jars)
                        .sorted()
                        .sorted(Comparator.comparing(jar -> !jar.getName().startsWith("pd-")))
                        .map(File::getPath)
                        .toList();
    }

    private static String classPath(List<String> first, List<String> rest) {
        return Stream.concat(first.stream(), rest.stream())
                .collect(Collectors.joining(File.pathSeparator));
    }

    /**
     * Returns the class-data (CDS) archive. The first test process creates it while the others
     * wait.
     */
    private static Path archive(List<String> first, List<String> product, Path folder)
            throws IOException {
        long version = 0;
        for (String jar : product) {
            // scripts/class-data gives the jars of every build the same time, so hash the content
            // too.
            CRC32 content = new CRC32();
            content.update(Files.readAllBytes(Path.of(jar)));
            version =
                    31 * version
                            + new File(jar).lastModified()
                            + jar.hashCode()
                            + content.getValue();
        }
        Path list = Files.createDirectories(FOLDER).resolve(Long.toHexString(version) + ".classes");
        Path archive = Files.createDirectories(folder).resolve(Long.toHexString(version) + ".jsa");
        try (FileChannel file =
                        FileChannel.open(
                                folder.resolve("lock"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                FileLock lock = file.lock()) {
            if (lock.isValid() && !Files.exists(archive)) {
                if (!Files.exists(list)) {
                    Files.write(list, train(classPath(List.of(), product), folder));
                }
                dump(classPath(first, product), list, archive);
            }
        }
        return archive;
    }

    /**
     * Returns the classes that members load while they lead, follow and serve requests. These cover
     * most of what the tests need.
     */
    private static List<String> train(String classPath, Path folder) throws IOException {
        Path work = Files.createTempDirectory(folder, "training");
        Function<String, List<String>> recording =
                name ->
                        List.of(
                                "-XX:DumpLoadedClassList=" + work.resolve(name + ".classes"),
                                "-cp",
                                classPath);
        try (LocalCluster cluster =
                new LocalCluster(List.of("file", "h2"), work, List.of(), recording)) {
            cluster.start();
            cluster.awaitLeader(PATIENCE);
            try (KvWriter writer = new KvWriter(cluster.endpoints()).start();
                    TsoClient client = new TsoClient(cluster.endpoints(), 0).start()) {
                for (NodeProcess node : cluster.nodes()) {
                    cluster.transferLeader(node.name(), PATIENCE);
                }
                Await.until(
                        "answers",
                        PATIENCE,
                        () -> writer.acknowledged() > 100 && client.answered() > 0);
            }
            cluster.nodes().forEach(NodeProcess::stop);
        }
        List<String> verify = List.of("storage", "verify", work.resolve("pd2/data").toString());
        try (NodeProcess tool =
                new NodeProcess("tool", verify, work.resolve("log"), recording.apply("tool"))) {
            tool.start();
            tool.await((int) PATIENCE.toSeconds());
        }
        List<String> lines = new ArrayList<>();
        for (String name : List.of("pd1", "pd2", "tool")) {
            // Skip the entries that an earlier process's class list already contributed. Keep
            // duplicates within one list, because each stands for a different lambda.
            Set<String> known = Set.copyOf(lines);
            Files.readAllLines(work.resolve(name + ".classes")).stream()
                    .filter(line -> !line.contains(" source: "))
                    // Strip the class ids that newer JVMs add; they are valid only within one list.
                    .map(line -> line.split(" id: ", 2)[0])
                    .filter(line -> !known.contains(line))
                    .forEach(lines::add);
        }
        return lines;
    }

    private static void dump(String classPath, Path list, Path archive) throws IOException {
        Path fresh = archive.resolveSibling("fresh.jsa");
        List<String> flags =
                List.of(
                        "-Xshare:dump",
                        "-XX:SharedClassListFile=" + list,
                        "-XX:SharedArchiveFile=" + fresh,
                        "-cp",
                        classPath);
        try (NodeProcess jvm =
                new NodeProcess("dump", List.of(), archive.resolveSibling("log"), flags)) {
            jvm.start();
            if (jvm.await((int) PATIENCE.toSeconds()) != 0) {
                throw new IOException(jvm.output());
            }
        }
        Files.move(fresh, archive, StandardCopyOption.ATOMIC_MOVE);
    }
}
