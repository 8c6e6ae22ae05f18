package org.pdtoolkit.member.loop;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.member.disk.ConfStateCodec;
import org.pdtoolkit.member.disk.DiskFullBackoff;
import org.pdtoolkit.member.peer.PeerHandler;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.Snapshot;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.StorageException;

/**
 * Streams snapshots from the ordered store to a peer, and installs received snapshots from a
 * verified file into the ordered store.
 *
 * <pre>
 *  content: a sequence of records, big endian
 *  0       1            5      5+n          9+n
 *  +-------+------------+------+------------+--------
 *  | space | key length | key… | value len. | value…
 *  +-------+------------+------+------------+--------
 * </pre>
 */
public final class SnapshotTransfer {
    private static final Logger LOG = LogManager.getLogger(SnapshotTransfer.class);
    private static final int PIECE_BYTES = 256 << 10;
    private static final int VALUE_BYTES_MAX = 160 << 20;
    private static final List<Space> SPACES = List.of(Space.HISTORY, Space.META);

    private final OrderedStore store;
    private final SnapshotStore files;
    private final DiskFullBackoff backoff;

    /** The snapshots that may yet be installed, by index. Publishing and deleting lock this map. */
    private final ConcurrentNavigableMap<Long, SnapshotStore.SnapshotId> received =
            new ConcurrentSkipListMap<>();

    /**
     * Whether the files may hold snapshots of an earlier process. No snapshot is received until
     * they are deleted, because they could displace it as the newest.
     */
    private volatile boolean leftovers = true;

    public SnapshotTransfer(OrderedStore store, SnapshotStore files, DiskFullBackoff backoff) {
        this.store = store;
        this.files = files;
        this.backoff = backoff;
    }

    public PeerHandler.SnapshotSource source() {
        return new Source(store.view());
    }

    /**
     * Returns the sink for an incoming snapshot.
     *
     * @throws IllegalStateException if the last snapshot filled the disk, and no retry is due
     */
    public PeerHandler.SnapshotSink sink(Message message, Consumer<Message> complete) {
        if (leftovers) {
            deleteObsolete(0);
        }
        if (leftovers || !backoff.isDue()) {
            throw new IllegalStateException(
                    "the last snapshot did not fit on the disk; free some space");
        }
        return new Sink(message, complete);
    }

    /** Installs the received snapshot at {@code at.index()}. Called on the apply thread. */
    void installInto(KvMachine target, AppliedState at) {
        SnapshotStore.SnapshotId id = received.get(at.index());
        if (id == null) {
            throw new IllegalStateException(
                    "cannot install the snapshot: no snapshot data was received for index "
                            + at.index());
        }
        try (DataInputStream in =
                new DataInputStream(new BufferedInputStream(files.read(id), 1 << 16))) {
            target.install(new Reader(in), at);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        deleteObsolete(at.index());
    }

    /**
     * Deletes the snapshots that will never be installed: those below the applied index, and those
     * that an earlier process received. The snapshot at the applied index stays, because the log
     * may not have been reset yet, and a start then needs it to explain the state. Costs nothing if
     * there are none. Thread-safe.
     */
    void deleteObsolete(long appliedIndex) {
        if (!leftovers && received.lowerKey(appliedIndex) == null) {
            return;
        }
        synchronized (received) {
            received.headMap(appliedIndex, false).clear();
            try {
                files.retain(received.size());
                leftovers = false;
            } catch (StorageException.Full e) {
                LOG.debug("cannot delete old snapshots: {}", e.getMessage());
            }
        }
    }

    private static final class Source implements PeerHandler.SnapshotSource {
        private final OrderedStore.View view;
        private int space;
        private Iterator<OrderedStore.Pair> pairs;

        Source(OrderedStore.View view) {
            this.view = view;
            this.pairs = view.scan(SPACES.get(0), null, null);
        }

        @Override
        public Snapshot snapshot() {
            AppliedState at = view.applied();
            return new Snapshot(
                    at.index(), at.term(), ConfStateCodec.decode(at.confState()), new byte[0]);
        }

        @Override
        public byte[] next() {
            ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
            while (advance()) {
                OrderedStore.Pair pair = pairs.next();
                int size = 1 + 4 + pair.key().size() + 4 + pair.value().size();
                if (piece.remaining() < size) {
                    ByteBuffer larger = ByteBuffer.allocate(piece.position() + size);
                    piece = larger.put(piece.flip());
                }
                piece.put((byte) SPACES.get(space).id());
                piece.putInt(pair.key().size());
                pair.key().copyTo(piece);
                piece.putInt(pair.value().size());
                pair.value().copyTo(piece);
                if (piece.position() >= PIECE_BYTES / 2) {
                    break;
                }
            }
            return piece.position() == 0
                    ? null
                    : java.util.Arrays.copyOf(piece.array(), piece.position());
        }

        private boolean advance() {
            while (!pairs.hasNext()) {
                if (space + 1 == SPACES.size()) {
                    return false;
                }
                pairs = view.scan(SPACES.get(++space), null, null);
            }
            return true;
        }

        @Override
        public void close() {
            view.close();
        }
    }

    private final class Sink implements PeerHandler.SnapshotSink {
        private final Message message;
        private final Consumer<Message> complete;
        private final SnapshotStore.Writer writer;
        private boolean diskFull;

        Sink(Message message, Consumer<Message> complete) {
            this.message = message;
            this.complete = complete;
            this.writer = files.create(message.snapshot().index(), message.snapshot().term());
        }

        @Override
        public OutputStream stream() {
            return new OutputStream() {
                @Override
                public void write(int b) throws IOException {
                    write(new byte[] {(byte) b}, 0, 1);
                }

                @Override
                public void write(byte[] bytes, int from, int length) throws IOException {
                    try {
                        writer.stream().write(bytes, from, length);
                    } catch (IOException | StorageException.Full e) {
                        diskFull = true;
                        throw e;
                    }
                }
            };
        }

        @Override
        public void complete() {
            try {
                synchronized (received) {
                    SnapshotStore.SnapshotId id = writer.publish();
                    received.put(id.index(), id);
                }
            } catch (StorageException.Full e) {
                diskFull = true;
                throw e;
            }
            backoff.reset();
            complete.accept(message);
        }

        @Override
        public void close() {
            writer.close();
            if (diskFull) {
                backoff.onFailure();
            }
        }
    }

    private static final class Reader implements Iterator<Batch.Write> {
        private final DataInputStream in;
        private Batch.Write next;

        Reader(DataInputStream in) {
            this.in = in;
            this.next = read();
        }

        @Override
        public boolean hasNext() {
            return next != null;
        }

        @Override
        public Batch.Write next() {
            if (next == null) {
                throw new NoSuchElementException();
            }
            Batch.Write write = next;
            next = read();
            return write;
        }

        private Batch.Write read() {
            try {
                int space = in.read();
                if (space < 0) {
                    return null;
                }
                Bytes key = bytes(in);
                return new Batch.Write(spaceOf(space), key, bytes(in));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static Bytes bytes(DataInputStream in) throws IOException {
            int length = in.readInt();
            if (length < 0 || length > VALUE_BYTES_MAX) {
                throw new IOException(
                        "snapshot has a record with an invalid length of " + length + " bytes");
            }
            byte[] bytes = in.readNBytes(length);
            if (bytes.length < length) {
                throw new EOFException("snapshot is truncated in the middle of a record");
            }
            return Bytes.wrap(bytes);
        }

        private static Space spaceOf(int id) throws IOException {
            for (Space space : SPACES) {
                if (space.id() == id) {
                    return space;
                }
            }
            throw new IOException(
                    "snapshot has a record with an unknown storage partition id: " + id);
        }
    }
}
