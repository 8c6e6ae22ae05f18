package org.pdtoolkit.storage.h2;

import java.nio.ByteBuffer;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;
import org.pdtoolkit.bytes.Bytes;

/**
 * The MVStore data type for {@link Bytes} keys and values. Encodes the length followed by the
 * bytes, and compares as unsigned bytes.
 */
final class BytesType extends BasicDataType<Bytes> {
    static final BytesType INSTANCE = new BytesType();

    /** Approximate heap overhead of the two objects that hold the bytes. */
    private static final int OVERHEAD = 48;

    private BytesType() {}

    @Override
    public int compare(Bytes a, Bytes b) {
        return a.compareTo(b);
    }

    @Override
    public int getMemory(Bytes bytes) {
        return bytes.size() + OVERHEAD;
    }

    /** Disables size estimation, because value sizes vary too much. */
    @Override
    public boolean isMemoryEstimationAllowed() {
        return false;
    }

    @Override
    public void write(WriteBuffer target, Bytes bytes) {
        target.putVarInt(bytes.size()).put(bytes.asByteBuffer());
    }

    @Override
    public Bytes read(ByteBuffer source) {
        byte[] array = new byte[DataUtils.readVarInt(source)];
        source.get(array);
        return Bytes.wrap(array);
    }

    @Override
    public Bytes[] createStorage(int size) {
        return new Bytes[size];
    }
}
