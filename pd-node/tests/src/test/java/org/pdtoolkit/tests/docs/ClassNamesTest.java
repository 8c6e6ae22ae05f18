package org.pdtoolkit.tests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks that every class named in backticks in the Markdown docs exists. */
class ClassNamesTest {
    /** Headers, alerts and metric labels that look like class names. */
    private static final Set<String> OTHER_NAMES =
            Set.of(
                    "Authorization",
                    "PdCertificateExpiresSoon",
                    "PdChangefeedBehind",
                    "PdClientCertificateExpired",
                    "PdGcBehind",
                    "PdNoLeader",
                    "PdTlsFilesRefused",
                    "Remote");

    private static final Pattern RPC = Pattern.compile("(?m)^\\s*rpc (\\w+)");

    /** A class name with an optional package and an optional member: {@code a.b.Name.member()}. */
    private static final Pattern REFERENCE =
            Pattern.compile(
                    "(?:[a-z]\\w*\\.)*([A-Z]+[0-9]*[A-Z]?[a-z][A-Za-z0-9]*)"
                            + "(?:[.#](\\w+)(?:\\(.*\\))?)?");

    private static final Pattern DECLARATION =
            Pattern.compile("(?m)^[ a-z@-]*\\b(?:class|interface|enum|record) ([A-Z]\\w*)");

    /** The source files that declare each class of this project, by simple name. */
    private static final Map<String, List<Path>> SOURCES = new HashMap<>();

    /** The simple names of the classes of the JDK and of libraries, messages and RPCs. */
    private static final Set<String> EXTERNAL = new HashSet<>();

    @BeforeAll
    static void indexClasses() throws IOException {
        Files.walkFileTree(Documents.ROOT, new SourceIndexer());
        try (Stream<Path> files =
                Files.walk(
                        FileSystems.getFileSystem(URI.create("jrt:/"))
                                .getPath("/modules/java.base/java"))) {
            files.forEach(file -> addExternal(file.toString()));
        }
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (Files.isDirectory(Path.of(entry))) {
                try (Stream<Path> files = Files.walk(Path.of(entry))) {
                    files.forEach(file -> addExternal(file.toString()));
                }
            } else if (entry.endsWith(".jar")) {
                try (ZipFile jar = new ZipFile(entry)) {
                    jar.stream().forEach(file -> addExternal(file.getName()));
                }
            }
        }
    }

    /**
     * Indexes the class names of a class path entry. Skips this project's own compiled classes,
     * which may be left over from before a rename.
     */
    private static void addExternal(String path) {
        boolean ours = path.contains("org/pdtoolkit/") && !path.contains("org/pdtoolkit/wire/");
        if (path.endsWith(".class") && !ours) {
            int start = Math.max(path.lastIndexOf('/'), path.lastIndexOf('$')) + 1;
            EXTERNAL.add(path.substring(start, path.length() - ".class".length()));
        }
    }

    @Test
    void everyNamedClassExists() throws IOException {
        List<String> missing = new ArrayList<>();
        int references = 0;
        for (Path page : Documents.pages()) {
            for (String span : Documents.codeSpans(page)) {
                if (REFERENCE.matcher(span).matches()) {
                    references++;
                    if (!exists(span)) {
                        missing.add(page.getFileName() + ": " + span);
                    }
                }
            }
        }
        assertEquals(List.of(), missing);
        assertTrue(references > 30, "found only " + references + " class names");
    }

    @Test
    void unknownClassesAndMembersAreDetected() throws IOException {
        assertTrue(exists("Documents.codeSpans()"));
        assertTrue(exists("java.util.ArrayList"));
        assertFalse(exists("ClassThatWasRenamed"));
        assertFalse(exists("Documents.methodThatWasRenamed"));
    }

    /**
     * Returns whether the class named in a code span exists. If the span also names a method or
     * field of a project class, that name must occur in the class's source file.
     */
    private static boolean exists(String span) throws IOException {
        Matcher reference = REFERENCE.matcher(span);
        assertTrue(reference.matches(), span);
        String name = reference.group(1);
        String member = reference.group(2);
        if (!SOURCES.containsKey(name)) {
            return EXTERNAL.contains(name) || OTHER_NAMES.contains(name);
        }
        if (member == null) {
            return true;
        }
        for (Path source : SOURCES.get(name)) {
            if (Pattern.compile("\\b" + member + "\\b").matcher(Files.readString(source)).find()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Indexes the Java and protobuf source files. Skips build output directories, which other
     * modules change while this test runs.
     */
    private static final class SourceIndexer extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return Stream.of("target", ".git", "playground")
                            .anyMatch(Documents.ROOT.relativize(directory)::endsWith)
                    ? FileVisitResult.SKIP_SUBTREE
                    : FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                throws IOException {
            if (file.toString().endsWith(".java")) {
                for (String name : Documents.matches(DECLARATION, Files.readString(file))) {
                    SOURCES.computeIfAbsent(name, key -> new ArrayList<>()).add(file);
                }
            } else if (file.toString().endsWith(".proto")) {
                EXTERNAL.addAll(Documents.matches(RPC, Files.readString(file)));
            }
            return FileVisitResult.CONTINUE;
        }
    }
}
