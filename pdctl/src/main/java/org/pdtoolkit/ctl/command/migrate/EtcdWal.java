package org.pdtoolkit.ctl.command.migrate;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.pdtoolkit.ctl.client.ProtoMessage;

/** Reads the terms in etcd's write-ahead log. Source: etcd's {@code server/wal/decoder.go}. */
final class EtcdWal {
    private static final String FIRST_FILE = "0000000000000000-0000000000000000.wal";
    private static final int RECORD_BYTES_MAX = 64 << 20;
    private static final int ENTRY = 2;
    private static final long LENGTH_MASK = (1L << 56) - 1;

    private EtcdWal() {}

    /**
     * Returns the first term above 1 that an entry has, or 1 if the whole log is intact and has
     * only entries of that term.
     *
     * @throws IOException if the log proves neither
     */
    static long leaderTerm(Path directory) throws IOException {
        long term = 0;
        CRC32C crc = new CRC32C();
        try (DataInputStream in =
                new DataInputStream(
                        new BufferedInputStream(
                                Files.newInputStream(directory.resolve(FIRST_FILE))))) {
            for (ProtoMessage record = next(in); record != null; record = next(in)) {
                crc.update(record.blob(3));
                if (crc.getValue() != record.number(2)) {
                    throw new IOException("a record of its log has a wrong checksum");
                }
                if (record.number(1) == ENTRY) {
                    term = new ProtoMessage(record.blob(3)).number(2);
                    if (term > 1) {
                        return term;
                    }
                }
            }
        }
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> logs = files.filter(file -> file.toString().endsWith(".wal")).toList();
            if (term == 0 || logs.size() > 1) {
                throw new IOException("its log is not the one that a restore writes");
            }
        }
        return term;
    }

    /** Returns {@code null} at the end of the file, or of the records in a preallocated file. */
    private static ProtoMessage next(DataInputStream in) throws IOException {
        long frame = in.available() == 0 ? 0 : Long.reverseBytes(in.readLong());
        if (frame == 0) {
            return null;
        }
        long length = frame & LENGTH_MASK;
        byte[] record = in.readNBytes((int) Math.min(length, RECORD_BYTES_MAX));
        if (record.length != length) {
            throw new IOException("a record of its log is truncated");
        }
        // Records are padded to eight bytes.
        in.skipNBytes(-length & 7);
        return new ProtoMessage(record);
    }
}
