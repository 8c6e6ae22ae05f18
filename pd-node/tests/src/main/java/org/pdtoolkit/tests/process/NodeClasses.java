package org.pdtoolkit.tests.process;

import java.io.File;
import java.io.IOException;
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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * The class path of test nodes, and a class-data archive that cuts their startup CPU time to a
 * third. The test suite starts hundreds of nodes.
 *
 * <p>The archive has the classes that {@code scripts/class-data} recorded. Nodes start without it
 * if that script has not run, or if archiving fails. The JVM can archive only classes from jars, so
 * there is none either if the modules are directories, as in an IDE, unless the system property
 * {@code test.packaged} says that the jars are current.
 */
public final class NodeClasses {
    static final String MAIN = "org.pdtoolkit.server.Main";
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final Path DIST =
            location(NodeClasses.class).resolve("../../../server/target/dist").normalize();
    private static final Path RECORDED = DIST.resolve("pd-node.classes");
    private static List<String> unmodified;

    private NodeClasses() {}

    /** Returns the JVM flags for running the unmodified server. */
    static synchronized List<String> flags() {
        if (unmodified == null) {
            unmodified = flags(List.of(), Path.of("target", "classes-of-nodes").toAbsolutePath());
        }
        return unmodified;
    }

    /** Returns {@link #flags()} with the directory of {@code main} at the end of the class path. */
    static List<String> flagsWith(Class<?> main) {
        List<String> flags = new ArrayList<>(flags());
        int classPath = flags.indexOf("-cp") + 1;
        flags.set(classPath, flags.get(classPath) + File.pathSeparator + location(main));
        return flags;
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
        if (!packaged || jars.isEmpty()) {
            return List.of("-cp", classPath(first, all));
        }
        if (Files.exists(RECORDED)) {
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
        return List.of("-cp", classPath(first, jars));
    }

    private static Path location(Class<?> type) {
        try {
            return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Returns the jars of the distribution, with this project's jars before the third-party ones.
     * Like the launcher, leaves out Bouncy Castle: only {@code pd-node certs} needs it, and each
     * start would verify its signatures. A member with TLS finds the native provider itself.
     */
    private static List<String> ofProduct() {
        File[] jars = DIST.resolve("lib").toFile().listFiles();
        return jars == null
                ? List.of()
                : Stream.of(jars)
                        .filter(jar -> !jar.getName().matches("bc.*-jdk18on-.*|AmazonCorretto.*"))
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
        Path archive = Files.createDirectories(folder).resolve(Long.toHexString(version) + ".jsa");
        try (FileChannel file =
                        FileChannel.open(
                                folder.resolve("lock"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                FileLock lock = file.lock()) {
            if (lock.isValid() && !Files.exists(archive)) {
                Path list = Files.write(folder.resolve("list"), classes(product));
                dump(classPath(first, product), list, archive);
            }
        }
        return archive;
    }

    /**
     * Returns the recorded classes, followed by those that only some tests load: the other classes
     * of this project and of H2.
     */
    private static List<String> classes(List<String> product) throws IOException {
        Set<String> lines = new LinkedHashSet<>();
        for (String jar : product) {
            if (Path.of(jar).getFileName().toString().matches("(pd|storage|h2)-.*")) {
                try (ZipFile zip = new ZipFile(jar)) {
                    zip.stream()
                            .map(ZipEntry::getName)
                            .filter(name -> name.matches("org/[^-]*\\.class"))
                            .forEach(name -> lines.add(name.substring(0, name.lastIndexOf('.'))));
                }
            }
        }
        // Equal lines in the recording stand for different lambdas, so they all stay.
        List<String> recorded = Files.readAllLines(RECORDED);
        recorded.forEach(lines::remove);
        return Stream.concat(recorded.stream(), lines.stream()).toList();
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
