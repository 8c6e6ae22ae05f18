package org.pdtoolkit.cluster.history;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * Stores the {@link HistoryIndex} in the files {@code index.0} and {@code index.1}. They are
 * overwritten in turn and in place, so a torn write leaves the other one, and a full disk rarely
 * prevents the write.
 *
 * <pre>
 * crc32c | length | version | cluster id | generation | running time | segments | periods | gaps
 * </pre>
 *
 * <p>Not thread-safe.
 */
final class IndexFiles {
    static final String PREFIX = "index.";

    private static final Logger LOG = LogManager.getLogger(IndexFiles.class);
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final int BYTES_MAX = 4 << 20;

    private final Path directory;
    private final long clusterId;
    private long generation;

    IndexFiles(Path directory, long clusterId) {
        this.directory = directory;
        this.clusterId = clusterId;
    }

    private Path file(long number) {
        return directory.resolve(PREFIX + number % 2);
    }

    /** Returns the newest readable index, or an empty one. */
    HistoryIndex load() {
        HistoryIndex newest = new HistoryIndex();
        for (int number = 0; number < 2; number++) {
            if (!Files.exists(file(number))) {
                continue;
            }
            try (DataInputStream in = verified(file(number))) {
                long stored = in.readLong();
                if (stored > generation) {
                    newest = decode(in);
                    generation = stored;
                }
            } catch (IOException | IllegalArgumentException e) {
                LOG.warn("ignoring the history index {}: {}", file(number), e.toString());
            }
        }
        return newest;
    }

    private DataInputStream verified(Path file) throws IOException {
        ByteBuffer content;
        try (InputStream in = Files.newInputStream(file)) {
            content = ByteBuffer.wrap(in.readNBytes(BYTES_MAX));
        }
        int length = content.limit() < HEADER_BYTES ? -1 : content.getInt(Integer.BYTES);
        if (length < 0
                || length > content.limit() - HEADER_BYTES
                || content.getInt(0) != crc(content.array(), length)) {
            throw new IOException("wrong checksum");
        }
        DataInputStream in =
                new DataInputStream(
                        new ByteArrayInputStream(content.array(), HEADER_BYTES, length));
        if (in.readInt() != VERSION || in.readLong() != clusterId) {
            throw new IOException("written by another version or cluster");
        }
        return in;
    }

    private static int crc(byte[] file, int length) {
        CRC32C crc = new CRC32C();
        crc.update(file, HEADER_BYTES, length);
        return (int) crc.getValue();
    }

    private static HistoryIndex decode(DataInputStream in) throws IOException {
        HistoryIndex index = new HistoryIndex();
        index.advance(in.readLong());
        for (int left = in.readInt(); left > 0; left--) {
            index.put(
                    new Segment(
                            HistoryStream.valueOf(in.readUTF()),
                            in.readLong(),
                            in.readLong(),
                            in.readLong(),
                            in.readLong(),
                            in.readLong(),
                            in.readLong(),
                            in.readLong()));
        }
        for (int left = in.readInt(); left > 0; left--) {
            index.add(new Coverage.Period(in.readLong(), in.readLong()));
        }
        for (int left = in.readInt(); left > 0; left--) {
            index.add(
                    new Coverage.Gap(
                            HistoryStream.valueOf(in.readUTF()),
                            in.readLong(),
                            in.readLong(),
                            Coverage.Cause.valueOf(in.readUTF()),
                            in.readLong()),
                    0);
        }
        return index;
    }

    void save(HistoryIndex index) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.write(new byte[HEADER_BYTES]);
        out.writeInt(VERSION);
        write(out, clusterId, generation + 1, index.runningMillis());
        encode(out, index);
        ByteBuffer content = ByteBuffer.wrap(bytes.toByteArray());
        int length = content.limit() - HEADER_BYTES;
        content.putInt(0, crc(content.array(), length)).putInt(Integer.BYTES, length);
        try (FileChannel channel =
                DurableFiles.open(
                        file(generation + 1),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            while (content.hasRemaining()) {
                channel.write(content);
            }
        }
        // After a failure the same file is written again, so that the other one stays intact.
        generation++;
    }

    private static void encode(DataOutputStream out, HistoryIndex index) throws IOException {
        out.writeInt(index.segments().size());
        for (Segment segment : index.segments()) {
            out.writeUTF(segment.stream().name());
            write(out, segment.number(), segment.bytes(), segment.since(), segment.until());
            write(out, segment.disorderMillis(), segment.createdAt(), segment.writtenAt());
        }
        out.writeInt(index.periods().size());
        for (Coverage.Period period : index.periods()) {
            write(out, period.since(), period.until());
        }
        out.writeInt(index.gaps().size());
        for (Coverage.Gap gap : index.gaps()) {
            out.writeUTF(gap.stream().name());
            write(out, gap.since(), gap.until());
            out.writeUTF(gap.cause().name());
            write(out, gap.records());
        }
    }

    private static void write(DataOutputStream out, long... numbers) throws IOException {
        for (long number : numbers) {
            out.writeLong(number);
        }
    }
}
