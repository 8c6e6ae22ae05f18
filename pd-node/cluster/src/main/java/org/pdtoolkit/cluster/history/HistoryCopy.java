package org.pdtoolkit.cluster.history;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.encryption.RecordCipher;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * Copies the history of a stopped member to another data directory, record by record, because the
 * two may differ in their encryption. Changes no file of the source. Damage becomes a gap.
 */
public record HistoryCopy(RecordCipher sourceCipher, RecordCipher targetCipher) {
    /** Copies the history of each cluster that the source has known. */
    public void copy(Path sourceDataDir, Path targetDataDir) throws IOException {
        for (Path cluster : list(sourceDataDir.resolve(FileHistory.DIRECTORY))) {
            String id = cluster.getFileName().toString();
            if (id.matches("\\d{1,20}")) {
                copyCluster(
                        Long.parseUnsignedLong(id),
                        cluster,
                        targetDataDir.resolve(FileHistory.DIRECTORY).resolve(id));
            }
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private void copyCluster(long id, Path source, Path target) throws IOException {
        DurableFiles.createDirectories(target);
        HistoryIndex index = new IndexFiles(source, id).load();
        for (Path file : list(source)) {
            Segment named = Segment.named(file.getFileName().toString(), index.runningMillis());
            if (named != null) {
                Segment known = Objects.requireNonNullElse(index.segment(named.number()), named);
                copySegment(id, known, file, target.resolve(file.getFileName()), index);
            }
        }
        new IndexFiles(target, id).save(index);
    }

    private void copySegment(long id, Segment known, Path source, Path target, HistoryIndex index)
            throws IOException {
        ByteBuffer content;
        try (InputStream in = Files.newInputStream(source)) {
            content = ByteBuffer.wrap(in.readNBytes(SegmentFormat.FILE_BYTES_MAX));
        }
        SegmentFormat format = new SegmentFormat(id, targetCipher);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Segment[] copy = {Segment.empty(known.stream(), known.number(), known.createdAt())};
        SegmentFormat.Reader append =
                (time, offset, end, payload) -> {
                    byte[] bytes = new byte[payload.remaining()];
                    payload.get(bytes);
                    ByteBuffer frame =
                            ByteBuffer.allocate(SegmentFormat.OVERHEAD_BYTES_MAX + bytes.length);
                    format.write(frame, copy[0], time, Bytes.wrap(bytes));
                    out.write(frame.array(), 0, frame.position());
                    copy[0] = copy[0].with(time, out.size(), known.writtenAt());
                };
        new SegmentFormat(id, sourceCipher)
                .read(known, content, append)
                .forEach(gap -> index.add(gap, 0));
        index.remove(known);
        if (out.size() > 0) {
            DurableFiles.replace(target, out.toByteArray());
            index.put(copy[0]);
        }
    }
}
