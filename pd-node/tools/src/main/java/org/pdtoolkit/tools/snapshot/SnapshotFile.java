package org.pdtoolkit.tools.snapshot;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import org.pdtoolkit.member.content.ContentFormat;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.content.SnapshotFormat;
import org.pdtoolkit.storage.encryption.ScratchFile;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.tools.bbolt.BoltFormat;
import org.pdtoolkit.tools.storage.ContentDecoder;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.OfflineException;

/**
 * A file that a client saved from etcd's Snapshot RPC: in {@link SnapshotFormat} if the server was
 * pd-node, or a bbolt database if it was pd-server or etcd. Both end with the same digest.
 *
 * @param name the file's name in messages
 * @param bytes the file size without the trailing digest
 * @param bbolt whether the file is in etcd's format
 * @param hasDigest whether the file ends with a digest
 * @param fromEncrypted whether an encrypted member has sent it
 */
record SnapshotFile(
        String name,
        SeekableByteChannel channel,
        long bytes,
        boolean bbolt,
        boolean hasDigest,
        boolean fromEncrypted)
        implements AutoCloseable {
    static final String STANDARD_INPUT = "-";
    private static final int BUFFER_BYTES = 1 << 16;

    /** How to check the trailing digest. */
    enum DigestCheck {
        REQUIRED,
        /** Like {@link #REQUIRED}, but accepts etcd's database file, which has no digest. */
        OPTIONAL_FOR_BBOLT,
        /** Accepts a wrong or missing digest. All checks inside the file still apply. */
        SKIPPED
    }

    /**
     * Opens a snapshot, and validates its size, magic number and digest. Standard input or a pipe
     * is first read to its end.
     *
     * @throws OfflineException if the file is not a valid snapshot
     */
    static SnapshotFile open(Path path, InputStream standardInput, DigestCheck check)
            throws IOException {
        boolean piped = path.toString().equals(STANDARD_INPUT);
        String name = piped ? "standard input" : path.toString();
        SeekableByteChannel channel = piped ? copyOf(name, standardInput) : channelOf(path);
        try {
            // A stream that failed lacks only its digest.
            boolean stream = piped || !Files.isRegularFile(path);
            return validated(
                    name,
                    channel,
                    stream && check == DigestCheck.OPTIONAL_FOR_BBOLT
                            ? DigestCheck.REQUIRED
                            : check);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static SeekableByteChannel channelOf(Path path) throws IOException {
        FileAccess.requireReadable(path);
        if (Files.isRegularFile(path)) {
            return Files.newByteChannel(path);
        }
        if (!Files.exists(path) || Files.isDirectory(path)) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    path + ": no such file. Give a file saved by 'pdctl snapshot save'");
        }
        try (InputStream pipe = new FileInputStream(path.toFile())) {
            return copyOf(path.toString(), pipe);
        }
    }

    private static SeekableByteChannel copyOf(String name, InputStream in) throws IOException {
        byte[] head = in.readNBytes(BoltFormat.SIGNATURE_BYTES);
        isBbolt(name, head);
        try {
            return ScratchFile.copyOf(new SequenceInputStream(new ByteArrayInputStream(head), in));
        } catch (IOException e) {
            throw new OfflineException(
                    ExitCode.FAILED,
                    ("cannot copy %s to an encrypted temporary file: %s. Free some"
                                    + " space there, or set TMPDIR")
                            .formatted(name, FileAccess.explain(e).orElse(e.toString())));
        }
    }

    private static SnapshotFile validated(
            String name, SeekableByteChannel channel, DigestCheck check) throws IOException {
        long size = channel.size();
        byte[] head = new Limited(channel, size).readNBytes(BoltFormat.SIGNATURE_BYTES);
        boolean bbolt = isBbolt(name, head);
        long over = size % SnapshotFormat.UNIT_BYTES;
        boolean digest = over == SnapshotFormat.DIGEST_BYTES;
        if (!digest && (over != 0 || (!bbolt && check != DigestCheck.SKIPPED))) {
            throw damaged(
                    name,
                    "its size, "
                            + size
                            + " bytes, is not valid for a snapshot: the file is truncated or"
                            + " has extra bytes");
        }
        SnapshotFile file =
                new SnapshotFile(
                        name,
                        channel,
                        digest ? size - SnapshotFormat.DIGEST_BYTES : size,
                        bbolt,
                        digest,
                        !bbolt
                                && ByteBuffer.wrap(head).getInt(ContentFormat.MAGIC.length)
                                        == ContentFormat.VERSION_FROM_ENCRYPTED);
        if (digest && check != DigestCheck.SKIPPED) {
            file.requireDigest();
        } else if (check == DigestCheck.REQUIRED) {
            throw damaged(
                    name,
                    "it has no digest: the file is truncated, or is a copy of member/snap/db,"
                            + " which may lack the latest writes");
        }
        return file;
    }

    /** Returns whether the file is in etcd's format or in pd-node's, and throws if in neither. */
    private static boolean isBbolt(String name, byte[] head) {
        if (Arrays.equals(Arrays.copyOf(head, ContentFormat.MAGIC.length), ContentFormat.MAGIC)) {
            return false;
        }
        if (BoltFormat.matches(head)) {
            return true;
        }
        throw new OfflineException(
                ExitCode.DAMAGED,
                name
                        + ": not a snapshot: it does not begin with \""
                        + new String(ContentFormat.MAGIC, StandardCharsets.US_ASCII)
                        + "\" or a bbolt meta page. Give a file saved by 'pdctl snapshot save' or"
                        + " 'etcdctl snapshot save', and decrypt it first if it is encrypted");
    }

    private void requireDigest() throws IOException {
        MessageDigest digest = ContentFormat.sha256();
        try (InputStream in = new Limited(channel, channel.size())) {
            byte[] piece = new byte[BUFFER_BYTES];
            for (long left = bytes; left > 0; ) {
                int read = in.readNBytes(piece, 0, (int) Math.min(left, piece.length));
                if (read == 0) {
                    throw damaged(name, "the file shrank while it was being read");
                }
                digest.update(piece, 0, read);
                left -= read;
            }
            if (!Arrays.equals(digest.digest(), in.readNBytes(SnapshotFormat.DIGEST_BYTES))) {
                throw damaged(
                        name,
                        "its digest does not match its content"
                                + (bbolt ? ", a bbolt database" : ""));
            }
        }
    }

    private static OfflineException damaged(String name, String problem) {
        return new OfflineException(
                ExitCode.DAMAGED,
                name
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
        ContentDecoder.decodeSnapshot(
                name, new BufferedInputStream(new Limited(channel, bytes), BUFFER_BYTES), sink);
    }

    /** Returns the size of the whole file. */
    long size() {
        return bytes + (hasDigest ? SnapshotFormat.DIGEST_BYTES : 0);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    /** Reads the first bytes of a channel, and leaves it open. */
    private static final class Limited extends InputStream {
        private final SeekableByteChannel in;
        private long left;

        Limited(SeekableByteChannel in, long left) throws IOException {
            this.in = in.position(0);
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
            int read = in.read(ByteBuffer.wrap(target, from, (int) Math.min(left, length)));
            left -= Math.max(0, read);
            return read;
        }
    }
}
