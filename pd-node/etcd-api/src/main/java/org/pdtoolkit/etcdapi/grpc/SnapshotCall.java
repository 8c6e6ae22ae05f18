package org.pdtoolkit.etcdapi.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.kv.Maintenance;
import org.pdtoolkit.wire.Version;
import org.pdtoolkit.wire.etcdserverpb.SnapshotResponse;

/**
 * Streams a snapshot to a client in blobs of up to 32 KiB, followed by the SHA-256 of the data.
 * Source: etcd's {@code v3rpc/maintenance.go}.
 *
 * <p>Runs on a "maintenance" thread, and blocks it until the client is ready for more data or
 * cancels.
 */
final class SnapshotCall {
    private static final int BLOB_BYTES = 32 << 10;

    /** Timeout for a client that stops reading, because the open snapshot pins disk space. */
    private static final long CLIENT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final ServerCallStreamObserver<SnapshotResponse> client;
    private final MessageDigest digest;
    private final Object changed = new Object();
    private byte[] blob;
    private int filled;
    private long remaining;

    /**
     * Registers the call's ready and cancel handlers. Must be called before the gRPC service method
     * returns, because gRPC rejects handlers that are set later.
     */
    SnapshotCall(ServerCallStreamObserver<SnapshotResponse> client) {
        this.client = client;
        client.setOnReadyHandler(this::wake);
        client.setOnCancelHandler(this::wake);
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM does not support SHA-256", e);
        }
    }

    private void wake() {
        synchronized (changed) {
            changed.notifyAll();
        }
    }

    /**
     * Sends the whole snapshot and completes the call. Blocks.
     *
     * @throws io.grpc.StatusRuntimeException if the client cancels or stops reading
     */
    void send(Maintenance.Image image) {
        remaining = image.bytes();
        blob = new byte[BLOB_BYTES];
        image.writeTo(this::take);
        sendBlob();
        awaitClient();
        client.onNext(message(UnsafeByteOperations.unsafeWrap(digest.digest())));
        client.onCompleted();
    }

    /**
     * Returns whether the client has cancelled, which may happen while the call is still queued.
     */
    boolean isCancelled() {
        return client.isCancelled();
    }

    void fail(Throwable failure) {
        if (!isCancelled()) {
            EtcdResponses.fail(client, failure);
        }
    }

    private void take(byte[] bytes, int from, int length) {
        int done = 0;
        while (done < length) {
            if (filled == BLOB_BYTES) {
                sendBlob();
            }
            int part = Math.min(length - done, BLOB_BYTES - filled);
            System.arraycopy(bytes, from + done, blob, filled, part);
            filled += part;
            done += part;
        }
    }

    private void sendBlob() {
        awaitClient();
        digest.update(blob, 0, filled);
        remaining -= filled;
        client.onNext(message(UnsafeByteOperations.unsafeWrap(blob, 0, filled)));
        blob = new byte[BLOB_BYTES];
        filled = 0;
    }

    private SnapshotResponse message(ByteString content) {
        return SnapshotResponse.newBuilder()
                .setRemainingBytes(remaining)
                .setBlob(content)
                .setVersion(Version.ETCD_CLUSTER)
                .build();
    }

    /** Waits until the client is ready, so that unread data does not accumulate in memory. */
    private void awaitClient() {
        long deadline = System.nanoTime() + CLIENT_TIMEOUT_NANOS;
        synchronized (changed) {
            while (!client.isReady() && !client.isCancelled()) {
                long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
                if (left <= 0) {
                    throw Status.DEADLINE_EXCEEDED
                            .withDescription("snapshot timed out: the client stopped reading")
                            .asRuntimeException();
                }
                try {
                    changed.wait(left);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw Status.UNAVAILABLE.asRuntimeException();
                }
            }
        }
        if (client.isCancelled()) {
            throw Status.CANCELLED.asRuntimeException();
        }
    }
}
