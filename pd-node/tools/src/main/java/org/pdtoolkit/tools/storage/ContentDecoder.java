package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.member.content.ContentEncoder;
import org.pdtoolkit.member.content.ContentFormat;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.content.SnapshotFormat;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;

/**
 * Decodes a stream in {@link ContentFormat}, as written by {@link ContentEncoder}. Rejects a stream
 * that is truncated, modified, out of order or followed by extra bytes. Keeps one block in memory
 * at a time.
 */
public final class ContentDecoder {
    private static final int HEAD_BYTES = 1 + Integer.BYTES;

    private final String name;
    private final InputStream in;
    private final ContentSink sink;

    /** The maximum number of zero bytes allowed after the end block. */
    private final int padding;

    private final MessageDigest digest = ContentFormat.sha256();
    private long offset;
    private int version;
    private boolean initialised;
    private long nextIndex;
    private Space lastSpace;
    private Bytes lastKey;
    private boolean someRegion;
    private long lastRegion;

    private ContentDecoder(String name, InputStream in, ContentSink sink, int padding) {
        this.name = name;
        this.padding = padding;
        this.in = in;
        this.sink = sink;
    }

    /** A block whose checksum has been verified. */
    private record Block(int type, long offset, ByteBuffer payload) {}

    /**
     * Decodes an export and streams its data to {@code sink}. Calls {@link ContentSink#end} only if
     * the digest matches.
     *
     * @param name the stream's name in error messages
     * @return the digest in hex
     * @throws OfflineException if the stream is corrupt, has an unsupported version, or is a
     *     snapshot file instead of an export
     */
    static String decode(String name, InputStream in, ContentSink sink) throws IOException {
        return new ContentDecoder(name, in, sink, 0).decode();
    }

    /**
     * Like {@link #decode}, but for a snapshot in {@link SnapshotFormat}. The stream must not
     * include the snapshot's trailing digest.
     */
    public static String decodeSnapshot(String name, InputStream in, ContentSink sink)
            throws IOException {
        return new ContentDecoder(name, in, sink, SnapshotFormat.UNIT_BYTES - 1).decode();
    }

    private String decode() throws IOException {
        start();
        int before = 0;
        while (true) {
            byte[] sum = digestSoFar();
            Block block = block();
            if (!follows(before, block.type())) {
                throw damaged(
                        block.offset(),
                        "a block of type " + block.type(),
                        "a different block type");
            }
            before = block.type();
            if (block.type() == ContentFormat.END) {
                return end(block, sum);
            }
            try {
                decodeBlock(block);
                if (block.payload().hasRemaining()) {
                    throw new IllegalArgumentException("extra bytes after the last record");
                }
            } catch (BufferUnderflowException | IllegalArgumentException e) {
                boolean half = e instanceof BufferUnderflowException;
                String what = half ? "a truncated record" : e.getMessage();
                throw damaged(block.offset(), what, "records of type " + block.type());
            }
        }
    }

    private byte[] digestSoFar() {
        try {
            return ((MessageDigest) digest.clone()).digest();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("cannot clone the SHA-256 digest", e);
        }
    }

    private void start() throws IOException {
        byte[] magic = in.readNBytes(ContentFormat.MAGIC.length);
        if (!Arrays.equals(magic, ContentFormat.MAGIC)) {
            throw new OfflineException(
                    ExitCode.DAMAGED,
                    name
                            + ": not an export: it does not begin with \"PDEXPORT\". Use the"
                            + " output of 'pd-node storage export'");
        }
        byte[] number = in.readNBytes(Integer.BYTES);
        digest.update(magic);
        digest.update(number);
        offset = magic.length + number.length;
        if (number.length < Integer.BYTES) {
            throw truncated();
        }
        version = ByteBuffer.wrap(number).getInt();
        if (version < ContentFormat.VERSION || version > ContentFormat.VERSION_FROM_ENCRYPTED) {
            throw new OfflineException(
                    ExitCode.DAMAGED,
                    name
                            + ": unsupported export version "
                            + Integer.toUnsignedString(version)
                            + "; this pd-node reads up to version "
                            + ContentFormat.VERSION_FROM_ENCRYPTED
                            + ". Use the release that wrote the export, or a newer one");
        }
    }

    private Block block() throws IOException {
        long at = offset;
        byte[] head = read(HEAD_BYTES);
        ByteBuffer fields = ByteBuffer.wrap(head);
        int type = Byte.toUnsignedInt(fields.get());
        int length = fields.getInt();
        if (length < 0) {
            throw damaged(
                    at,
                    "a block of length " + Integer.toUnsignedString(length),
                    "a length below 2 GiB");
        }
        byte[] payload = read(length);
        int stored = ByteBuffer.wrap(read(Integer.BYTES)).getInt();
        CRC32C crc = new CRC32C();
        crc.update(head);
        crc.update(payload);
        if (stored != (int) crc.getValue()) {
            throw damaged(
                    at,
                    "checksum " + Integer.toHexString(stored),
                    Integer.toHexString((int) crc.getValue()));
        }
        return new Block(type, at, ByteBuffer.wrap(payload));
    }

    /**
     * Reads exactly {@code length} bytes. Memory grows only with the bytes actually read, so a
     * corrupt length cannot exhaust the heap.
     */
    private byte[] read(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        offset += bytes.length;
        if (bytes.length < length) {
            throw truncated();
        }
        digest.update(bytes);
        return bytes;
    }

    private boolean follows(int before, int type) {
        boolean regions = version == ContentFormat.VERSION_WITH_REGIONS;
        return switch (type) {
            case ContentFormat.LOG -> before == 0;
            case ContentFormat.ENTRIES, ContentFormat.STATE ->
                    before == ContentFormat.LOG || before == ContentFormat.ENTRIES;
            case ContentFormat.PAIRS, ContentFormat.SNAPSHOT ->
                    before == ContentFormat.STATE || before == ContentFormat.PAIRS;
            case ContentFormat.SNAPSHOT_CONTENT ->
                    before == ContentFormat.SNAPSHOT || before == ContentFormat.SNAPSHOT_CONTENT;
            case ContentFormat.REGIONS -> regions && before >= ContentFormat.STATE;
            case ContentFormat.END ->
                    regions ? before == ContentFormat.REGIONS : before >= ContentFormat.STATE;
            default -> false;
        };
    }

    private void decodeBlock(Block block) throws IOException {
        ByteBuffer payload = block.payload();
        switch (block.type()) {
            case ContentFormat.LOG -> sink.log(head(payload));
            case ContentFormat.ENTRIES -> {
                while (payload.hasRemaining()) {
                    sink.entry(entry(payload));
                }
            }
            case ContentFormat.STATE ->
                    sink.state(
                            new AppliedState(payload.getLong(), payload.getLong(), bytes(payload)));
            case ContentFormat.PAIRS -> {
                while (payload.hasRemaining()) {
                    pair(payload);
                }
            }
            case ContentFormat.SNAPSHOT -> sink.snapshot(payload.getLong(), payload.getLong());
            case ContentFormat.SNAPSHOT_CONTENT -> {
                sink.snapshotBytes(payload.array(), payload.remaining());
                payload.position(payload.limit());
            }
            case ContentFormat.REGIONS -> {
                while (payload.hasRemaining()) {
                    region(payload);
                }
            }
            default -> throw new IllegalStateException("unexpected block type " + block.type());
        }
    }

    private ContentSink.LogHead head(ByteBuffer payload) {
        initialised = payload.get() == 1;
        Bytes metadata = bytes(payload);
        HardState hard = new HardState(payload.getLong(), payload.getLong(), payload.getLong());
        ContentSink.LogHead head =
                new ContentSink.LogHead(
                        initialised ? Optional.of(metadata) : Optional.empty(),
                        hard,
                        payload.getLong(),
                        payload.getLong(),
                        version == ContentFormat.VERSION_WITH_REGIONS);
        boolean empty = hard.equals(HardState.EMPTY) && head.baseIndex() == 0;
        if (head.baseIndex() < 0 || !initialised && !(empty && head.baseTerm() == 0)) {
            throw new IllegalArgumentException("an invalid log header: " + head);
        }
        nextIndex = head.baseIndex() + 1;
        return head;
    }

    private LogRecord entry(ByteBuffer payload) {
        long index = payload.getLong();
        long term = payload.getLong();
        int kind = Byte.toUnsignedInt(payload.get());
        if (index != nextIndex || !initialised) {
            throw new IllegalArgumentException("entry " + index + " instead of entry " + nextIndex);
        }
        nextIndex++;
        return new LogRecord(term, index, kind, bytes(payload));
    }

    private void pair(ByteBuffer payload) throws IOException {
        Space space = space(payload.get());
        Pair pair = new Pair(bytes(payload), bytes(payload));
        boolean ascending =
                lastSpace == null
                        || space.id() > lastSpace.id()
                        || space == lastSpace && pair.key().compareTo(lastKey) > 0;
        if (!ascending || pair.key().isEmpty()) {
            throw new IllegalArgumentException("key " + pair.key() + " out of order");
        }
        lastSpace = space;
        lastKey = pair.key();
        sink.pair(space, pair);
    }

    private void region(ByteBuffer payload) throws IOException {
        long id = payload.getLong();
        if (someRegion && Long.compareUnsigned(id, lastRegion) <= 0) {
            throw new IllegalArgumentException(
                    "region " + Long.toUnsignedString(id) + " out of order");
        }
        someRegion = true;
        lastRegion = id;
        sink.region(id, bytes(payload));
    }

    private static Space space(int id) {
        for (Space space : Space.values()) {
            if (space.id() == id) {
                return space;
            }
        }
        throw new IllegalArgumentException("unknown space " + id);
    }

    private static Bytes bytes(ByteBuffer payload) {
        int length = payload.getInt();
        if (length < 0 || length > payload.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        payload.get(bytes);
        return Bytes.wrap(bytes);
    }

    private String end(Block block, byte[] sum) throws IOException {
        byte[] stored = block.payload().array();
        if (!Arrays.equals(stored, sum)) {
            throw damaged(
                    block.offset(),
                    "digest " + HexFormat.of().formatHex(stored),
                    HexFormat.of().formatHex(sum));
        }
        requireEnd();
        sink.end();
        return HexFormat.of().formatHex(sum);
    }

    private void requireEnd() throws IOException {
        byte[] rest = in.readNBytes(SnapshotFormat.UNIT_BYTES + SnapshotFormat.DIGEST_BYTES);
        if (rest.length <= padding && Arrays.equals(rest, new byte[rest.length])) {
            return;
        }
        if (isEndOfSnapshot(rest)) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    name
                            + ": this is a cluster snapshot, not the export of one member."
                            + " Restore it with 'pd-node snapshot restore'");
        }
        throw damaged(offset, "extra bytes", "the end of the stream");
    }

    private boolean isEndOfSnapshot(byte[] rest) {
        int zeros = (int) (-offset & (SnapshotFormat.UNIT_BYTES - 1));
        return rest.length == zeros + SnapshotFormat.DIGEST_BYTES
                && Arrays.equals(rest, 0, zeros, new byte[zeros], 0, zeros);
    }

    private OfflineException truncated() {
        return damaged(offset, "the end of the stream", "more data");
    }

    private OfflineException damaged(long at, String found, String expected) {
        return new OfflineException(
                ExitCode.DAMAGED,
                name
                        + ": damaged at offset "
                        + at
                        + ": found "
                        + found
                        + ", expected "
                        + expected
                        + ". No data directory was created; copy or save the file again");
    }
}
