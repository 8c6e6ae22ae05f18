package org.pdtoolkit.placement.cluster;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.pdtoolkit.bytes.Bytes;

/**
 * The cluster metadata writes that go into one KV transaction.
 *
 * <p>When a batch is staged in the journal (see {@link RecordWriter}), each write is encoded as the
 * path and then the value, both preceded by their length as a big-endian int32. A value length of
 * -1 is a deletion. The encoded writes are deflated and preceded by their inflated length.
 * Compression matters because the journal stays in the KV store's history and counts toward the
 * quota.
 *
 * @param writes the new value by path; an empty value deletes the record
 */
record RecordBatch(Map<String, Optional<Bytes>> writes) {
    static final int WRITES_MAX = 1_024;

    /** Size limit of a batch. Only a batch with a single record may exceed it. */
    static final int BYTES_MAX = 512 << 10;

    /**
     * Size limit of one metadata record, including its path. As in PD, a record is a single KV
     * value and must fit in one Raft entry.
     */
    static final int RECORD_BYTES_MAX = 8 << 20;

    private static final int DELETED = -1;

    /**
     * Splits the writes into as few batches as the size limits allow. Always returns at least one
     * batch.
     */
    static List<RecordBatch> split(Map<String, Optional<Bytes>> writes) {
        List<RecordBatch> batches = new ArrayList<>();
        Map<String, Optional<Bytes>> batch = new LinkedHashMap<>();
        long bytes = 0;
        for (Map.Entry<String, Optional<Bytes>> write : writes.entrySet()) {
            int size = encodedSize(write);
            if (batch.size() == WRITES_MAX || (bytes > 0 && bytes + size > BYTES_MAX)) {
                batches.add(new RecordBatch(batch));
                batch = new LinkedHashMap<>();
                bytes = 0;
            }
            batch.put(write.getKey(), write.getValue());
            bytes += size;
        }
        batches.add(new RecordBatch(batch));
        return batches;
    }

    static int encodedSize(Map.Entry<String, Optional<Bytes>> write) {
        return 2 * Integer.BYTES
                + Bytes.utf8(write.getKey()).size()
                + write.getValue().map(Bytes::size).orElse(0);
    }

    Bytes encode() {
        ByteBuffer out =
                ByteBuffer.allocate(
                        writes.entrySet().stream().mapToInt(RecordBatch::encodedSize).sum());
        writes.forEach((path, value) -> {
            put(out, Bytes.utf8(path));
            value.ifPresentOrElse(present -> put(out, present), () -> out.putInt(DELETED));
        });
        return deflate(out.array());
    }

    private static Bytes deflate(byte[] plain) {
        // Leave room for incompressible input, which grows when deflated, though by far less than
        // this margin.
        ByteBuffer out = ByteBuffer.allocate(plain.length + plain.length / 8 + 128);
        out.putInt(plain.length);
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            deflater.setInput(plain);
            deflater.finish();
            while (!deflater.finished() && out.hasRemaining()) {
                deflater.deflate(out);
            }
        } finally {
            deflater.end();
        }
        return Bytes.copyOf(out.array(), 0, out.position());
    }

    private static ByteBuffer inflate(ByteBuffer in) throws DataFormatException {
        int length = in.getInt();
        if (length < 0 || length > RECORD_BYTES_MAX) {
            throw new DataFormatException(
                    "invalid uncompressed length of a metadata batch: " + length);
        }
        byte[] plain = new byte[length + 1];
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(in);
            if (inflater.inflate(plain) != length || !inflater.finished()) {
                throw new DataFormatException(
                        "the size of the decompressed metadata batch does not match the"
                                + " length in its header");
            }
        } finally {
            inflater.end();
        }
        return ByteBuffer.wrap(plain, 0, length);
    }

    private static void put(ByteBuffer out, Bytes field) {
        out.putInt(field.size()).put(field.asByteBuffer());
    }

    /**
     * Decodes the output of {@link #encode}.
     *
     * @throws IllegalArgumentException if the bytes are not a valid batch
     */
    static RecordBatch decode(Bytes encoded) {
        Map<String, Optional<Bytes>> writes = new LinkedHashMap<>();
        try {
            ByteBuffer in = inflate(encoded.asByteBuffer());
            while (in.hasRemaining()) {
                String path = field(in, in.getInt()).toUtf8();
                int length = in.getInt();
                writes.put(
                        path,
                        length == DELETED ? Optional.empty() : Optional.of(field(in, length)));
            }
        } catch (BufferUnderflowException | DataFormatException e) {
            throw new IllegalArgumentException(
                    "a batch of staged cluster metadata writes in the KV store is corrupt", e);
        }
        return new RecordBatch(writes);
    }

    private static Bytes field(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] field = new byte[length];
        in.get(field);
        return Bytes.wrap(field);
    }
}
