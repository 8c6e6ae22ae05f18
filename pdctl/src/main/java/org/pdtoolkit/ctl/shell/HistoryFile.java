package org.pdtoolkit.ctl.shell;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jline.reader.impl.history.DefaultHistory;
import org.pdtoolkit.ctl.cli.StateDirectory;
import org.pdtoolkit.ctl.render.Console;

/**
 * The shell's history, in a file that only the current user can read. The format is JLine's, but
 * JLine fails on a damaged file. This class skips the damage, and keeps every intact entry.
 */
final class HistoryFile extends DefaultHistory {
    static final int LINES_MAX = 10_000;

    private static final int LINE_CHARS_MAX = 1 << 20;
    private static final char UNDECODABLE = '\ufffd';
    private static final Pattern TIME = Pattern.compile("\\d+:");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([\\\\nr])");

    private final Path file;

    HistoryFile(Path file) {
        this.file = file;
    }

    @Override
    public void load() throws IOException {
        Deque<String> lines = new ArrayDeque<>();
        int count = 0;
        try (Reader in =
                new BufferedReader(
                        new InputStreamReader(
                                Files.newInputStream(file), StandardCharsets.UTF_8))) {
            for (String line = nextLine(in); line != null; line = nextLine(in)) {
                lines.add(line);
                if (++count > LINES_MAX) {
                    lines.removeFirst();
                }
            }
        }
        for (String line : lines) {
            Matcher time = TIME.matcher(line);
            String text = time.lookingAt() ? line.substring(time.end()) : line;
            if (!text.isBlank()) {
                String command =
                        ESCAPE.matcher(text)
                                .replaceAll(escape ->
                                        Matcher.quoteReplacement(
                                                escape.group().translateEscapes()));
                internalAdd(Instant.now(), command, false);
            }
        }
        if (count > LINES_MAX + LINES_MAX / 4) {
            Path shorter = Files.createTempFile(file.getParent(), "history", ".tmp");
            try {
                Files.move(Files.write(shorter, lines), file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(shorter);
            }
        }
    }

    /**
     * Returns the next intact line, or {@code null} at the end. Damage may have taken a line break,
     * so the text after it counts if it starts with a time.
     */
    private static String nextLine(Reader in) throws IOException {
        StringBuilder line = new StringBuilder();
        boolean damaged = false;
        while (true) {
            int c = in.read();
            if (c < 0 || c == '\n' || c == '\r') {
                if (!line.isEmpty() && (!damaged || TIME.matcher(line).lookingAt())) {
                    return line.toString();
                }
                if (c < 0) {
                    return null;
                }
                line.setLength(0);
                damaged = false;
            } else if (c == 0 || c == UNDECODABLE || line.length() == LINE_CHARS_MAX) {
                line.setLength(0);
                damaged = true;
            } else {
                line.append((char) c);
            }
        }
    }

    @Override
    protected void internalAdd(Instant time, String line) {
        super.internalAdd(time, line);
        String escaped = line.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
        try {
            // Do not continue a line that an earlier write has left unfinished.
            String entry =
                    (endsInsideLine() ? "\n" : "") + time.toEpochMilli() + ":" + escaped + "\n";
            Files.write(file, entry.getBytes(StandardCharsets.UTF_8), StandardOpenOption.APPEND);
        } catch (IOException e) {
            // The disk is full or read-only. The entry stays in this session's history.
        }
    }

    private boolean endsInsideLine() throws IOException {
        create(file);
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(Files.size(file) - 1);
            int last = in.read();
            return last >= 0 && last != '\n';
        }
    }

    private static void create(Path file) throws IOException {
        if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
            Files.createFile(
                    file,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        }
    }

    /**
     * Creates the file if needed.
     *
     * @return the file, or {@code null} if it cannot be created safely
     */
    static Path prepare(Console console) {
        try {
            Path file = StateDirectory.create(console).resolve("history");
            create(file);
            if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                return null;
            }
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            return file;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            // Run the shell without saving history.
            return null;
        }
    }
}
