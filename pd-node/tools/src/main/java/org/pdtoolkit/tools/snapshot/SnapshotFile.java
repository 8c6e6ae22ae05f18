package org.pdtoolkit.tools.snapshot;

import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import org.pdtoolkit.member.content.ContentFormat;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.content.SnapshotFormat;
import org.pdtoolkit.tools.storage.ContentDecoder;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.OfflineException;

/**
 * A file in {@link SnapshotFormat} that a client saved from etcd's Snapshot RPC.
 *
 * @param bytes the file size without the trailing digest
 */
record SnapshotFile(Path path, long bytes) {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int HEAD_BYTES = 20;

    /** The offset of the magic number in a bbolt database, which is etcd's own snapshot format. */
    private static final int BBOLT_OFFSET = 16;

    private static final int BBOLT = 0xed0cdaed;

    /**
     * Opens a snapshot file and validates its size, magic number and digest.
     *
     * @param checkDigest if false, a wrong or missing digest is accepted; the block checksums
     *     inside the file are still verified
     * @throws OfflineException if the file is not a valid snapshot
     */
    static SnapshotFile open(Path path, boolean checkDigest) throws IOException {
        if (!Files.isRegularFile(path)) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    path + ": no such file. Give a file saved by 'pdctl snapshot save'");
        }
        long size = Files.size(path);
        requireMagic(path);
        long over = size % SnapshotFormat.UNIT_BYTES;
        boolean digest = over == SnapshotFormat.DIGEST_BYTES;
        if (!digest && (checkDigest || over != 0)) {
            throw damaged(
                    path,
                    "its size, "
                            + size
                            + " bytes, is not valid for a snapshot: the file is truncated or"
                            + " has extra bytes");
        }
        SnapshotFile file =
                new SnapshotFile(path, digest ? size - SnapshotFormat.DIGEST_BYTES : size);
        if (checkDigest) {
            file.requireDigest();
        }
        return file;
    }

    private static void requireMagic(Path path) throws IOException {
        byte[] head;
        try (InputStream in = new FileInputStream(path.toFile())) {
            head = in.readNBytes(HEAD_BYTES);
        }
        byte[] magic = Arrays.copyOf(head, ContentFormat.MAGIC.length);
        if (Arrays.equals(magic, ContentFormat.MAGIC)) {
            return;
        }
        boolean bbolt =
                head.length == HEAD_BYTES
                        && ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getInt(BBOLT_OFFSET)
                                == BBOLT;
        if (bbolt) {
            throw new OfflineException(
                    ExitCode.DAMAGED,
                    path
                            + ": this is an etcd snapshot (a bbolt database), which pd-node"
                            + " cannot read. Restore it into etcd with etcdutl, then copy the"
                            + " keys with 'etcdctl make-mirror'");
        }
        throw new OfflineException(
                ExitCode.DAMAGED,
                path
                        + ": not a snapshot: it does not begin with \""
                        + new String(ContentFormat.MAGIC, StandardCharsets.US_ASCII)
                        + "\". Give a file that 'pdctl snapshot save' saved from pd-node");
    }

    private void requireDigest() throws IOException {
        MessageDigest digest = ContentFormat.sha256();
        try (InputStream in = new FileInputStream(path.toFile())) {
            byte[] piece = new byte[BUFFER_BYTES];
            for (long left = bytes; left > 0; ) {
                int read = in.readNBytes(piece, 0, (int) Math.min(left, piece.length));
                if (read == 0) {
                    throw damaged(path, "the file shrank while it was being read");
                }
                digest.update(piece, 0, read);
                left -= read;
            }
            if (!Arrays.equals(digest.digest(), in.readNBytes(SnapshotFormat.DIGEST_BYTES))) {
                throw damaged(path, "its digest does not match its content");
            }
        }
    }

    private static OfflineException damaged(Path path, String problem) {
        return new OfflineException(
                ExitCode.DAMAGED,
                path
                        + ": "
                        + problem
                        + ". Save the snapshot again. If only the digest is wrong or missing,"
                        + " you can restore with --skip-hash-check");
    }

    /**
     * Decodes the snapshot and streams its data to the sink.
     *
     * @throws OfflineException if the file is corrupt, or was written by {@code storage export} and
     *     is not a snapshot
     */
    void read(ContentSink sink) throws IOException {
        try (InputStream file = new FileInputStream(path.toFile());
                InputStream in = new BufferedInputStream(new Limited(file, bytes), BUFFER_BYTES)) {
            ContentDecoder.decodeSnapshot(path.toString(), in, sink);
        }
    }

    /** Limits a stream to a given number of bytes. */
    private static final class Limited extends InputStream {
        private final InputStream in;
        private long left;

        Limited(InputStream in, long left) {
            this.in = in;
            this.left = left;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            if (left == 0) {
                return -1;
            }
            int read = in.read(target, from, (int) Math.min(left, length));
            left -= Math.max(0, read);
            return read;
        }
    }
}
