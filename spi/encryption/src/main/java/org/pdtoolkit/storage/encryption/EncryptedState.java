package org.pdtoolkit.storage.encryption;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.function.UnaryOperator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.support.ForwardingOrderedStore;

/** Encrypts the values of the applied state, and binds each to its key, which keeps its order. */
final class EncryptedState extends ForwardingOrderedStore {
    private final RecordCipher cipher;
    private final Path directory;

    EncryptedState(OrderedStore inner, RecordCipher cipher, Path directory) {
        super(inner);
        this.cipher = cipher;
        this.directory = directory;
    }

    private static byte[] place(Space space, Bytes key) {
        ByteBuffer place =
                ByteBuffer.allocate(2 + key.size()).put((byte) 'V').put((byte) space.id());
        key.copyTo(place);
        return place.array();
    }

    private Bytes encrypt(Batch.Write write) {
        return write.value() == null
                ? null
                : cipher.encrypt(write.value(), place(write.space(), write.key()));
    }

    private Bytes decrypt(Space space, Bytes key, Bytes stored) {
        Bytes value = cipher.decrypt(stored, place(space, key));
        if (value == null) {
            throw EncryptedStorage.forged(directory, "the value of " + space + " " + key.toHex());
        }
        return value;
    }

    @Override
    public void commit(Batch batch, AppliedState applied) {
        Batch encrypted = new Batch();
        for (Batch.Write write : batch.writes()) {
            if (write.value() == null) {
                encrypted.delete(write.space(), write.key());
            } else {
                encrypted.put(write.space(), write.key(), encrypt(write));
            }
        }
        inner.commit(encrypted, applied);
    }

    @Override
    public void replace(Iterator<Batch.Write> writes, AppliedState applied) {
        inner.replace(
                new Mapped<>(
                        writes,
                        write -> new Batch.Write(write.space(), write.key(), encrypt(write))),
                applied);
    }

    @Override
    public View view() {
        return new DecryptingView(inner.view());
    }

    private record Mapped<T>(Iterator<T> source, UnaryOperator<T> change) implements Iterator<T> {
        @Override
        public boolean hasNext() {
            return source.hasNext();
        }

        @Override
        public T next() {
            return change.apply(source.next());
        }
    }

    private final class DecryptingView implements View {
        private final View stored;

        DecryptingView(View stored) {
            this.stored = stored;
        }

        @Override
        public AppliedState applied() {
            return stored.applied();
        }

        @Override
        public Bytes get(Space space, Bytes key) {
            Bytes value = stored.get(space, key);
            return value == null ? null : decrypt(space, key, value);
        }

        @Override
        public Iterator<Pair> scan(Space space, Bytes from, Bytes until) {
            return decrypting(space, stored.scan(space, from, until));
        }

        @Override
        public Iterator<Pair> scanBackward(Space space, Bytes from, Bytes until) {
            return decrypting(space, stored.scanBackward(space, from, until));
        }

        private Iterator<Pair> decrypting(Space space, Iterator<Pair> pairs) {
            return new Mapped<>(
                    pairs, pair -> new Pair(pair.key(), decrypt(space, pair.key(), pair.value())));
        }

        @Override
        public void close() {
            stored.close();
        }
    }
}
