package org.pdtoolkit.tools.snapshot;

import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import org.pdtoolkit.member.content.ContentFormat;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.content.SnapshotFormat;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.tools.bbolt.BoltFormat;
import org.pdtoolkit.tools.storage.ContentDecoder;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.OfflineException;

/**
 * A file that a client saved from etcd's Snapshot RPC: in {@link SnapshotFormat} if the server was
 * pd-node, or a bbolt database if it was pd-server or etcd. Both end with the same digest.
 *
 * @param bytes the file size without the trailing digest
 * @param bbolt whether the file is in etcd's format
 * @param hasDigest whether the file ends with a digest
 */
record SnapshotFile(Path path, long bytes, boolean bbolt, boolean hasDigest) {
    private static final int BUFFER_BYTES = 1 << 16;

    /** How to check the trailing digest. */
    enum DigestCheck {
        REQUIRED,
        /** Like {@link #REQUIRED}, but accepts a copy of etcd's database, which has no digest. */
        OPTIONAL_FOR_BBOLT,
        /** Accepts a wrong or missing digest. All checks inside the file still apply. */
        SKIPPED
    }

    /**
     * Opens a snapshot file and validates its size, magic number and digest.
     *
     * @throws OfflineException if the file is not a valid snapshot
     */
    static SnapshotFile open(Path path, DigestCheck check) throws IOException {
        FileAccess.requireReadable(path);
        if (Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path)) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    path + ": a snapshot cannot be read from a pipe. Save it to a file first");
        }
        if (!Files.isRegularFile(path)) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    path + ": no such file. Give a file saved by 'pdctl snapshot save'");
        }
        long size = Files.size(path);
        boolean bbolt = isBbolt(path);
        long over = size % SnapshotFormat.UNIT_BYTES;
        boolean digest = over == SnapshotFormat.DIGEST_BYTES;
        if (!digest && (over != 0 || (!bbolt && check != DigestCheck.SKIPPED))) {
            throw damaged(
                    path,
                    "its size, "
                            + size
                            + " bytes, is not valid for a snapshot: the file is truncated or"
                            + " has extra bytes");
        }
        SnapshotFile file =
                new SnapshotFile(
                        path, digest ? size - SnapshotFormat.DIGEST_BYTES : size, bbolt, digest);
        if (digest && check != DigestCheck.SKIPPED) {
            file.requireDigest();
        } else if (check == DigestCheck.REQUIRED) {
            throw damaged(
                    path,
                    "it has no digest: the file is truncated, or is a copy of member/snap/db,"
                            + " which may lack the latest writes");
        }
        return file;
    }

    /** Returns whether the file is in etcd's format or in pd-node's, and throws if in neither. */
    private static boolean isBbolt(Path path) throws IOException {
        byte[] head;
        try (InputStream in = new FileInputStream(path.toFile())) {
            head = in.readNBytes(BoltFormat.SIGNATURE_BYTES);
        }
        if (Arrays.equals(Arrays.copyOf(head, ContentFormat.MAGIC.length), ContentFormat.MAGIC)) {
            return false;
        }
        if (BoltFormat.matches(head)) {
            return true;
        }
        throw new OfflineException(
                ExitCode.DAMAGED,
                path
                        + ": not a snapshot: it does not begin with \""
                        + new String(ContentFormat.MAGIC, StandardCharsets.US_ASCII)
                        + "\" or a bbolt meta page. Give a file saved by 'pdctl snapshot save' or"
                        + " 'etcdctl snapshot save'");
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
                throw damaged(
                        path,
                        "its digest does not match its content"
                                + (bbolt ? ", a bbolt database" : ""));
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
     * Decodes the snapshot and streams its data to the sink, without translating PD's records.
     *
     * @throws OfflineException if the file is corrupt, or was written by {@code storage export} and
     *     is not a snapshot
     */
    void read(ContentSink sink) throws IOException {
        if (bbolt) {
            new EtcdSnapshotReader(this).read(new KvToContent(sink));
            return;
        }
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
