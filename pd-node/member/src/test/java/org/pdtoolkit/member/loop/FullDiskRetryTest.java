package org.pdtoolkit.member.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.member.disk.DiskFullBackoff;
import org.pdtoolkit.member.peer.PeerHandler;
import org.pdtoolkit.raft.ConfState;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.raft.Snapshot;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.StorageException;

/** Tests that defragmentations and incoming snapshots are repeated only when that can help. */
class FullDiskRetryTest {
    private static final long NEEDED_BYTES = 100 << 20;
    private static final long GAIN_BYTES_MIN = 1_000;

    private long now;
    private long freeBytes = NEEDED_BYTES / 2;
    private long freedBytes;
    private int attempts;
    private final DiskFullBackoff backoff = new DiskFullBackoff(() -> now, () -> freeBytes);
    private final Defragmenter defragmenter = new Defragmenter(this::defragment, backoff);

    private CompletableFuture<Long> defragment() {
        attempts++;
        return freeBytes < NEEDED_BYTES
                ? CompletableFuture.failedFuture(full())
                : CompletableFuture.completedFuture(freedBytes);
    }

    private static StorageException full() {
        return new StorageException.Full("no space left on device", new IOException());
    }

    /** Polls once a second, and returns the number of defragmentations. */
    private int poll(int seconds) {
        attempts = 0;
        for (int i = 0; i < seconds; i++) {
            now += TimeUnit.SECONDS.toNanos(1);
            defragmenter.poll(freedBytes, GAIN_BYTES_MIN);
        }
        return attempts;
    }

    @Test
    void smallGainsAddUpToOneDefragmentation() {
        freeBytes = NEEDED_BYTES;
        for (int round = 0; round < 2; round++) {
            freedBytes += GAIN_BYTES_MIN - 1;
            assertEquals(0, poll(100));
            freedBytes++;
            assertEquals(1, poll(100));
        }
    }

    @Test
    void aDefragmentationThatFillsTheDiskWaitsForSpace() {
        freedBytes = GAIN_BYTES_MIN;
        assertEquals(6, poll(3_600));
        freeBytes = NEEDED_BYTES;
        assertEquals(1, poll(1));
        assertEquals(0, poll(3_600));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotThatFillsTheDiskWaitsForSpace(boolean failsAtPublish) throws IOException {
        SnapshotTransfer transfer =
                new SnapshotTransfer(null, new SmallDisk(failsAtPublish), backoff);
        for (int i = 0; i < 20; i++) {
            assertThrows(Exception.class, () -> receive(transfer));
        }
        assertEquals(1, attempts);
        freeBytes = NEEDED_BYTES;
        receive(transfer);
        assertEquals(2, attempts);
    }

    private static void receive(SnapshotTransfer transfer) throws IOException {
        Snapshot snapshot = new Snapshot(9, 1, ConfState.ofVoters(List.of(1L)), new byte[0]);
        Message message = Message.builder(MessageType.SNAP).snapshot(snapshot).build();
        try (PeerHandler.SnapshotSink sink = transfer.sink(message, complete -> {})) {
            sink.stream().write(1);
            sink.complete();
        }
    }

    private final class SmallDisk implements SnapshotStore {
        private final boolean failsAtPublish;

        SmallDisk(boolean failsAtPublish) {
            this.failsAtPublish = failsAtPublish;
        }

        @Override
        public Writer create(long index, long term) {
            attempts++;
            return new Writer() {
                @Override
                public OutputStream stream() {
                    return new OutputStream() {
                        @Override
                        public void write(int b) throws IOException {
                            if (freeBytes < NEEDED_BYTES && !failsAtPublish) {
                                throw new IOException("No space left on device");
                            }
                        }
                    };
                }

                @Override
                public SnapshotId publish() {
                    if (freeBytes < NEEDED_BYTES) {
                        throw full();
                    }
                    return new SnapshotId(index, term, 1);
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public Optional<SnapshotId> latest() {
            return Optional.empty();
        }

        @Override
        public InputStream read(SnapshotId id) {
            return InputStream.nullInputStream();
        }

        @Override
        public void retain(int count) {}
    }
}
