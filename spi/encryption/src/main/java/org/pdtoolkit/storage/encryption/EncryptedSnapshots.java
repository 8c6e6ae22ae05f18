package org.pdtoolkit.storage.encryption;

import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import org.pdtoolkit.storage.SnapshotStore;

/** Encrypts each snapshot as one stream, and binds it to its index and term. */
final class EncryptedSnapshots implements SnapshotStore {
    private final SnapshotStore inner;
    private final AesGcmHkdfStreaming cipher;
    private final Path directory;

    EncryptedSnapshots(SnapshotStore inner, DataKey key, Path directory) {
        this.inner = inner;
        this.cipher = key.streams();
        this.directory = directory;
    }

    private static byte[] place(long index, long term) {
        return ByteBuffer.allocate(2 * Long.BYTES).putLong(index).putLong(term).array();
    }

    private static SnapshotId ofContent(SnapshotId stored) {
        return new SnapshotId(stored.index(), stored.term(), DataKey.contentBytes(stored.bytes()));
    }

    @Override
    public Optional<SnapshotId> latest() {
        return inner.latest().map(EncryptedSnapshots::ofContent);
    }

    @Override
    public Writer create(long index, long term) {
        return new EncryptingWriter(inner.create(index, term), place(index, term));
    }

    @Override
    public InputStream read(SnapshotId id) {
        InputStream stored =
                inner.read(
                        new SnapshotId(
                                id.index(), id.term(), cipher.expectedCiphertextSize(id.bytes())));
        try {
            return new Verified(
                    cipher.newDecryptingStream(stored, place(id.index(), id.term())), id);
        } catch (GeneralSecurityException e) {
            throw DataKey.unsupported(e);
        } catch (IOException e) {
            throw Encryption.failure(directory, e);
        }
    }

    @Override
    public void retain(int count) {
        inner.retain(count);
    }

    private final class EncryptingWriter extends Writer {
        private final Writer stored;
        private final OutputStream stream;
        private boolean ended;

        EncryptingWriter(Writer stored, byte[] place) {
            this.stored = stored;
            // The buffer takes the header, so that the first write to the backend is the caller's.
            OutputStream target =
                    new BufferedOutputStream(stored.stream()) {
                        @Override
                        public void close() throws IOException {
                            flush();
                        }
                    };
            try {
                stream = cipher.newEncryptingStream(target, place);
            } catch (GeneralSecurityException | IOException e) {
                stored.close();
                throw DataKey.unsupported(e);
            }
        }

        @Override
        public OutputStream stream() {
            return stream;
        }

        @Override
        public SnapshotId publish() {
            if (ended) {
                throw new IllegalStateException("the snapshot is already published or discarded");
            }
            ended = true;
            try {
                stream.close();
            } catch (IOException e) {
                throw Encryption.failure(directory, e);
            }
            return ofContent(stored.publish());
        }

        @Override
        public void close() {
            ended = true;
            stored.close();
        }
    }

    /** Reports a failed authentication as the SPI requires, and not as an I/O error. */
    private final class Verified extends InputStream {
        private final InputStream content;
        private final SnapshotId id;

        Verified(InputStream content, SnapshotId id) {
            this.content = content;
            this.id = id;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            try {
                return length == 0 ? 0 : content.read(target, offset, length);
            } catch (IOException e) {
                if (e.getCause() instanceof GeneralSecurityException) {
                    throw EncryptedStorage.forged(directory, "the snapshot at index " + id.index());
                }
                throw e;
            }
        }

        @Override
        public void close() throws IOException {
            content.close();
        }
    }
}
