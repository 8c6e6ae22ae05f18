package org.pdtoolkit.pdapi.grpc.diagnostics;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.net.work.FailureLog;
import org.pdtoolkit.wire.diagnosticspb.LogLevel;
import org.pdtoolkit.wire.diagnosticspb.LogMessage;

/**
 * Parses one log file, up to the size that it had when it was opened. A line without a timestamp,
 * such as a stack frame, gets the time and level of the line before it. Not thread-safe.
 */
final class LogFile implements AutoCloseable {
    /** Longer lines are truncated. */
    static final int LINE_BYTES_MAX = 64 << 10;

    /**
     * A log format.
     *
     * @param head matches the start of an entry, with the time and the level as groups
     * @param opening replaces the head in the message
     */
    private record Format(Pattern head, DateTimeFormatter time, String opening) {}

    /**
     * pd-node's text and JSON formats, and that of pd-server, which may have used the same file.
     */
    private static final List<Format> FORMATS =
            List.of(
                    new Format(
                            Pattern.compile("ts=(\\S{24}) level=(\\w+) "),
                            DateTimeFormatter.ISO_OFFSET_DATE_TIME,
                            ""),
                    new Format(
                            Pattern.compile("\\{\"ts\":\"(\\S{24})\",\"level\":\"(\\w+)\","),
                            DateTimeFormatter.ISO_OFFSET_DATE_TIME,
                            "{"),
                    new Format(
                            Pattern.compile("\\[(.{30})] \\[(\\w+)] "),
                            DateTimeFormatter.ofPattern("uuuu/MM/dd HH:mm:ss.SSS xxx", Locale.ROOT),
                            ""));

    private final ReadableByteChannel channel;
    private final ByteBuffer buffer = ByteBuffer.allocate(8 << 10).flip();
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private long unread;
    private LogMessage previous;

    LogFile(Path path) throws IOException {
        FileChannel file = FileChannel.open(path);
        channel = file;
        unread = file.size();
    }

    LogFile(ReadableByteChannel channel, long size) {
        this.channel = channel;
        unread = size;
    }

    /** Returns the next line, or null after the last. Skips lines before the first entry. */
    LogMessage next() throws IOException {
        for (String text = readLine(); text != null; text = readLine()) {
            LogMessage entry = parse(text);
            if (entry != null) {
                previous = entry;
                return entry;
            }
            if (previous != null) {
                return previous.toBuilder().setMessage(text.strip()).build();
            }
        }
        return null;
    }

    private static LogMessage parse(String text) {
        for (Format format : FORMATS) {
            Matcher head = format.head().matcher(text);
            if (head.lookingAt()) {
                try {
                    OffsetDateTime time = OffsetDateTime.parse(head.group(1), format.time());
                    return LogMessage.newBuilder()
                            .setTime(time.toInstant().toEpochMilli())
                            .setLevel(level(head.group(2)))
                            .setMessage(format.opening() + text.substring(head.end()).strip())
                            .build();
                } catch (DateTimeParseException notAnEntry) {
                    return null;
                }
            }
        }
        return null;
    }

    private static LogLevel level(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "trace" -> LogLevel.Trace;
            case "debug" -> LogLevel.Debug;
            case "info" -> LogLevel.Info;
            case "warn" -> LogLevel.Warn;
            case "error" -> LogLevel.Error;
            case "fatal" -> LogLevel.Critical;
            default -> LogLevel.UNKNOWN;
        };
    }

    private String readLine() throws IOException {
        line.reset();
        while (buffer.hasRemaining() || fill()) {
            byte[] bytes = buffer.array();
            int from = buffer.position();
            int to = from;
            while (to < buffer.limit() && bytes[to] != '\n') {
                to++;
            }
            line.write(bytes, from, Math.min(to - from, LINE_BYTES_MAX - line.size()));
            buffer.position(Math.min(to + 1, buffer.limit()));
            if (to < buffer.limit()) {
                return line.toString(StandardCharsets.UTF_8);
            }
        }
        return line.size() == 0 ? null : line.toString(StandardCharsets.UTF_8);
    }

    private boolean fill() throws IOException {
        buffer.clear().limit((int) Math.min(buffer.capacity(), unread));
        int count = channel.read(buffer);
        buffer.flip();
        unread -= buffer.remaining();
        return count > 0;
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            FailureLog.record("diagnostics", e);
        }
    }
}
