package org.pdtoolkit.pdapi.grpc.diagnostics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.wire.diagnosticspb.LogMessage;

/**
 * Reads the active log file and its rotated files, oldest first. The files are opened at the start,
 * so a later rotation neither hides nor repeats a line. Not thread-safe.
 */
final class LogReader implements AutoCloseable {
    private static final int ATTEMPTS = 5;

    private final Deque<LogFile> files = new ArrayDeque<>();

    private record Candidate(Path path, long firstMillis, long modifiedMillis) {}

    private LogReader() {}

    static LogReader of(LogFile file) {
        LogReader reader = new LogReader();
        reader.files.add(file);
        return reader;
    }

    /** Opens the files that may have entries in the given range of Unix milliseconds. */
    static LogReader open(Path active, long startMillis, long endMillis) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            LogReader reader = new LogReader();
            try {
                Map<Path, Object> listed = list(active);
                for (Path path : select(listed.keySet(), startMillis, endMillis)) {
                    reader.files.add(new LogFile(path));
                }
                if (listed.equals(list(active))) {
                    return reader;
                }
                reader.close();
            } catch (NoSuchFileException rotated) {
                reader.close();
            } catch (IOException e) {
                reader.close();
                throw e;
            }
        }
        throw new IOException(active + " is missing or was rotated " + ATTEMPTS + " times");
    }

    /**
     * Returns the log files with their inodes. pd-node rotates {@code pd.log} to {@code pd.log.1}.
     * A pd-server that ran here before rotated it to {@code pd-2026-01-02T03-04-05.678.log}.
     */
    private static Map<Path, Object> list(Path active) throws IOException {
        String name = active.getFileName().toString();
        int dot = name.lastIndexOf('.') < 0 ? name.length() : name.lastIndexOf('.');
        Pattern names =
                Pattern.compile(
                        Pattern.quote(name)
                                + "(\\.\\d+)?|"
                                + Pattern.quote(name.substring(0, dot))
                                + "-[\\d-]{10}T[\\d.-]{12}"
                                + Pattern.quote(name.substring(dot)));
        Map<Path, Object> found = new TreeMap<>();
        try (Stream<Path> siblings = Files.list(active.toAbsolutePath().getParent())) {
            for (Path path : siblings.toList()) {
                if (names.matcher(path.getFileName().toString()).matches()
                        && Files.isRegularFile(path)) {
                    found.put(
                            path, Files.readAttributes(path, BasicFileAttributes.class).fileKey());
                }
            }
        }
        return found;
    }

    /** Orders the files by their first entries. Each file ends where the next one begins. */
    private static List<Path> select(Iterable<Path> paths, long startMillis, long endMillis)
            throws IOException {
        List<Candidate> all = new ArrayList<>();
        for (Path path : paths) {
            try (LogFile file = new LogFile(path)) {
                LogMessage first = file.next();
                if (first != null && first.getTime() <= endMillis) {
                    long modified = Files.getLastModifiedTime(path).toMillis();
                    all.add(new Candidate(path, first.getTime(), modified));
                }
            }
        }
        all.sort(
                Comparator.comparingLong(Candidate::firstMillis)
                        .thenComparingLong(Candidate::modifiedMillis));
        int from = 0;
        while (from + 1 < all.size() && all.get(from + 1).firstMillis() < startMillis) {
            from++;
        }
        return all.stream().skip(from).map(Candidate::path).toList();
    }

    /** Returns the next line, or null after the last. */
    LogMessage next() throws IOException {
        while (!files.isEmpty()) {
            LogMessage message = files.getFirst().next();
            if (message != null) {
                return message;
            }
            files.removeFirst().close();
        }
        return null;
    }

    @Override
    public void close() {
        files.forEach(LogFile::close);
        files.clear();
    }
}
