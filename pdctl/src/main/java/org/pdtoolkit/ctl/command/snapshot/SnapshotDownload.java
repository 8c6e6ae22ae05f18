package org.pdtoolkit.ctl.command.snapshot;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.pdtoolkit.ctl.cli.AtomicFile;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.text.Sizes;

/**
 * Streams one snapshot into a file and verifies the file. Both etcd and pd-node send a multiple of
 * 512 bytes, followed by the SHA-256 of those bytes.
 */
final class SnapshotDownload {
    static final String METHOD = "etcdserverpb.Maintenance/Snapshot";

    private static final int UNIT_BYTES = 512;
    private static final int DIGEST_BYTES = 32;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Path target;
    private final AtomicFile file;
    private final Consumer<String> progress;
    private long received;
    private long reportedNanos;

    SnapshotDownload(Path target, Consumer<String> progress) {
        this.target = target;
        this.file = new AtomicFile(target);
        this.progress = progress;
    }

    /** Returns the size of the saved file. */
    long bytes() {
        return received;
    }

    /**
     * Saves the snapshot and returns its digest in hex.
     *
     * @param beforeCommit runs after the download, and throws to discard it
     */
    String run(Connection connection, Endpoint source, Runnable beforeCommit) {
        try (file) {
            file.open();
            receive(connection, source);
            String digest = verify(file.sync());
            beforeCommit.run();
            file.commit();
            return digest;
        } catch (IOException e) {
            throw writeFailed(e);
        } catch (UncheckedIOException e) {
            throw writeFailed(e.getCause());
        }
    }

    private void receive(Connection connection, Endpoint source) {
        try {
            GrpcCall.rescuing(connection).stream(
                    SnapshotCommand.SAVE, source, METHOD, new ProtoMessage(), this::append);
        } catch (CtlException e) {
            Cancellation.check();
            if (received == 0) {
                throw e;
            }
            throw new CtlException(
                    e.exit(),
                    e.getMessage()
                            + ", after "
                            + Sizes.text(received)
                            + "; "
                            + target
                            + " was not changed",
                    "check the member with 'pdctl health', then run the command again",
                    e.getCause());
        }
    }

    private void append(ProtoMessage response) {
        byte[] blob = response.blob(3);
        long total = received + blob.length + response.number(2);
        long now = System.nanoTime();
        if (received == 0) {
            requireSpace(total);
            reportedNanos = now;
        } else if (now - reportedNanos >= PROGRESS_NANOS) {
            progress.accept(
                    "received "
                            + Sizes.text(received)
                            + " of "
                            + Sizes.text(total)
                            + " ("
                            + 100 * received / total
                            + "%)");
            reportedNanos = now;
        }
        try {
            file.write(blob);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        received += blob.length;
    }

    /**
     * Fails before the first write if the snapshot cannot fit, because a member may use the same
     * disk.
     */
    private void requireSpace(long bytes) {
        File directory = target.getParent().toFile();
        long free = directory.getUsableSpace();
        if (directory.getTotalSpace() > 0 && bytes > free) {
            throw new UncheckedIOException(
                    new IOException(
                            "the snapshot needs "
                                    + Sizes.text(bytes)
                                    + ", but only "
                                    + Sizes.text(free)
                                    + " is free"));
        }
    }

    /**
     * Reads the file back, compares its content with its trailing digest, and returns the digest.
     */
    private String verify(Path written) throws IOException {
        if (received < UNIT_BYTES || received % UNIT_BYTES != DIGEST_BYTES) {
            throw corrupt("it has " + received + " bytes and does not end with a checksum");
        }
        MessageDigest sha256 = sha256();
        try (InputStream in = Files.newInputStream(written)) {
            byte[] buffer = new byte[1 << 16];
            for (long left = received - DIGEST_BYTES; left > 0; left -= buffer.length) {
                Cancellation.check();
                sha256.update(
                        buffer, 0, in.readNBytes(buffer, 0, (int) Math.min(left, buffer.length)));
            }
            byte[] digest = sha256.digest();
            if (!Arrays.equals(digest, in.readNBytes(DIGEST_BYTES))) {
                throw corrupt("its checksum does not match its content");
            }
            return HexFormat.of().formatHex(digest);
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM does not support SHA-256", e);
        }
    }

    private CtlException corrupt(String problem) {
        return CtlException.failed(
                "the received snapshot is corrupt: " + problem + "; " + target + " was not changed",
                "run the command again, or choose another member with -u");
    }

    private CtlException writeFailed(IOException cause) {
        return CtlException.failed(
                "cannot write "
                        + target
                        + ": "
                        + cause.getMessage()
                        + (file.isCommitted()
                                ? "; the file is complete but may not survive a power loss"
                                : "; the file was not changed"),
                "check the free space and the permissions of " + target.getParent(),
                cause);
    }
}
