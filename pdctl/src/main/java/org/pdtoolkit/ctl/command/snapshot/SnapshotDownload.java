package org.pdtoolkit.ctl.command.snapshot;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.cli.AtomicFile;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.text.Sizes;

/**
 * Streams one snapshot to a file or a pipe, and verifies it on the way. Both etcd and pd-node send
 * a multiple of 512 bytes, followed by the SHA-256 of those bytes. That digest is passed on only
 * once everything has succeeded, so that a reader takes any other stream for truncated.
 */
final class SnapshotDownload {
    static final String METHOD = "etcdserverpb.Maintenance/Snapshot";

    private static final int UNIT_BYTES = 512;
    private static final int DIGEST_BYTES = 32;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The start of the snapshot of an encrypted member: a signature and version 3. */
    private static final byte[] FROM_ENCRYPTED =
            "PDEXPORT\0\0\0\3".getBytes(StandardCharsets.US_ASCII);

    private final Connection connection;
    private final Endpoint source;
    private final Runnable beforeCommit;
    private final Consumer<String> progress;
    private final MessageDigest sha256 = sha256();
    private Target target;
    private byte[] heldBack = {};
    private long received;
    private long reportedNanos;

    /**
     * Where the bytes go.
     *
     * @param begin checks the size, and whether the member is encrypted, before the first write
     * @param afterFailure the end of an error message
     */
    private record Target(
            BiConsumer<Long, Boolean> begin, Consumer<byte[]> write, String afterFailure) {}

    /**
     * Prepares one download.
     *
     * @param beforeCommit runs after the download, and throws to discard it
     */
    SnapshotDownload(
            Connection connection,
            Endpoint source,
            Runnable beforeCommit,
            Consumer<String> progress) {
        this.connection = connection;
        this.source = source;
        this.beforeCommit = beforeCommit;
        this.progress = progress;
    }

    /** Returns the size of the snapshot. */
    long bytes() {
        return received;
    }

    /** Writes the snapshot to standard output, and returns its digest in hex. */
    String toOutput(Console console) {
        return run(
                new Target((bytes, encrypted) -> {}, console::write, "the output is incomplete"));
    }

    /**
     * Saves the snapshot, and returns its digest in hex.
     *
     * @param plaintext whether the user has asked for a plain copy of an encrypted member
     */
    String toFile(Path path, boolean plaintext) {
        AtomicFile file = new AtomicFile(path);
        BiConsumer<Long, Boolean> begin =
                (bytes, encrypted) -> {
                    if (encrypted && !plaintext) {
                        throw CtlException.refused(
                                source + " encrypts its data, and the file would not be encrypted",
                                "pipe 'snapshot save -' into a program such as age, or pass "
                                        + SnapshotCommand.PLAINTEXT);
                    }
                    requireSpace(path, bytes);
                };
        Consumer<byte[]> write =
                bytes -> {
                    try {
                        file.write(bytes);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                };
        try (file) {
            file.open();
            String digest = run(new Target(begin, write, path + " was not changed"));
            file.sync();
            file.commit();
            return digest;
        } catch (IOException e) {
            throw writeFailed(path, file, e);
        } catch (UncheckedIOException e) {
            throw writeFailed(path, file, e.getCause());
        }
    }

    private String run(Target chosen) {
        target = chosen;
        receive();
        if (received < UNIT_BYTES || received % UNIT_BYTES != DIGEST_BYTES) {
            throw corrupt("it has " + received + " bytes and does not end with a checksum");
        }
        if (!Arrays.equals(sha256.digest(), heldBack)) {
            throw corrupt("its checksum does not match its content");
        }
        beforeCommit.run();
        target.write().accept(heldBack);
        return HexFormat.of().formatHex(heldBack);
    }

    private void receive() {
        try {
            GrpcCall.rescuing(connection).stream(
                    SnapshotCommand.SAVE, source, METHOD, new ProtoMessage(), this::append);
        } catch (CtlException e) {
            Cancellation.check();
            if (received == 0 || e.exit() == ExitCode.BROKEN_PIPE) {
                throw e;
            }
            throw new CtlException(
                    e.exit(),
                    e.getMessage()
                            + ", after "
                            + Sizes.text(received)
                            + "; "
                            + target.afterFailure(),
                    "check the member with 'pdctl health', then run the command again",
                    e.getCause());
        }
    }

    private void append(ProtoMessage response) {
        byte[] blob = response.blob(3);
        long total = received + blob.length + response.number(2);
        long now = System.nanoTime();
        if (received == 0) {
            target.begin().accept(total, Bytes.wrap(blob).startsWith(Bytes.wrap(FROM_ENCRYPTED)));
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
        byte[] pending =
                ByteBuffer.allocate(heldBack.length + blob.length).put(heldBack).put(blob).array();
        int passed = Math.max(0, pending.length - DIGEST_BYTES);
        sha256.update(pending, 0, passed);
        target.write().accept(Arrays.copyOf(pending, passed));
        heldBack = Arrays.copyOfRange(pending, passed, pending.length);
        received += blob.length;
    }

    /**
     * Fails before the first write if the snapshot cannot fit, because a member may use the same
     * disk.
     */
    private static void requireSpace(Path path, long bytes) {
        File directory = path.getParent().toFile();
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

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM does not support SHA-256", e);
        }
    }

    private CtlException corrupt(String problem) {
        return CtlException.failed(
                "the received snapshot is corrupt: " + problem + "; " + target.afterFailure(),
                "run the command again, or choose another member with -u");
    }

    private static CtlException writeFailed(Path target, AtomicFile file, IOException cause) {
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
