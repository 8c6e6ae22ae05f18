package org.pdtoolkit.cluster.history;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.encryption.RecordCipher;

/**
 * Writes and reads the records of one segment file. The file is a sequence of records:
 *
 * <pre>
 * 0        4      12            16           20
 * +--------+------+-------------+------------+---------+
 * | length | time | payload crc | header crc | payload |
 * +--------+------+-------------+------------+---------+
 * header crc: crc32c of the cluster id, the file number, the offset and bytes 0..16
 * </pre>
 *
 * <p>A record is valid only at its own place, so a reader can search for the next record after
 * damage without mistaking a payload, or another cluster's file, for one. On an encrypted member,
 * the payload is encrypted for that place and time.
 *
 * <p>Not thread-safe.
 */
final class SegmentFormat {
    static final int HEADER_BYTES = 20;
    static final int OVERHEAD_BYTES_MAX = HEADER_BYTES + RecordCipher.OVERHEAD_BYTES;

    /** More than a full segment of small records has after its conversion to encryption. */
    static final int FILE_BYTES_MAX = 16 << 20;

    private static final int TIME = 4;
    private static final int PAYLOAD_CRC = 12;
    private static final int HEADER_CRC = 16;

    private final long clusterId;
    private final RecordCipher cipher;
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer place = ByteBuffer.allocate(3 * Long.BYTES);

    /** Receives the valid records of a file. */
    interface Reader {
        void read(long timeMillis, int offset, int end, ByteBuffer payload);
    }

    SegmentFormat(long clusterId, RecordCipher cipher) {
        this.cipher = cipher;
        this.clusterId = clusterId;
    }

    /** Appends to a heap buffer the record that will follow the last record of the segment. */
    void write(ByteBuffer out, Segment segment, long timeMillis, Bytes content) {
        Bytes payload = cipher.encrypt(content, cipherPlace(segment, segment.bytes(), timeMillis));
        int start = out.position();
        out.putInt(payload.size()).putLong(timeMillis).putLong(0);
        payload.copyTo(out);
        byte[] bytes = out.array();
        out.putInt(start + PAYLOAD_CRC, payloadCrc(bytes, start, payload.size()));
        out.putInt(start + HEADER_CRC, headerCrc(bytes, start, segment.number(), segment.bytes()));
    }

    /**
     * Reads the valid records of a segment.
     *
     * @param content a heap buffer with the file up to its limit, which may be short
     * @return a gap for each damaged or missing part of the segment
     */
    List<Coverage.Gap> read(Segment segment, ByteBuffer content, Reader reader) {
        List<Coverage.Gap> gaps = new ArrayList<>();
        ByteBuffer view = content.asReadOnlyBuffer();
        long previous = segment.since();
        int expected = 0;
        int offset = 0;
        while (offset + HEADER_BYTES <= content.limit()) {
            int length = validLength(content, segment.number(), offset);
            if (length < 0) {
                offset++;
                continue;
            }
            long time = content.getLong(offset + TIME);
            int end = offset + HEADER_BYTES + length;
            ByteBuffer payload =
                    decrypt(view.limit(end).position(offset + HEADER_BYTES), segment, offset, time);
            if (payload == null) {
                offset = end;
                continue;
            }
            if (offset != expected) {
                gaps.add(damage(segment, previous, time));
            }
            expected = end;
            reader.read(time, offset, end, payload);
            previous = time;
            offset = expected;
        }
        if (expected < segment.bytes()) {
            gaps.add(damage(segment, previous, segment.until()));
        }
        return gaps;
    }

    /** Returns the content of a record, or null if it fails authentication. */
    private ByteBuffer decrypt(ByteBuffer stored, Segment segment, int offset, long time) {
        if (cipher == RecordCipher.NONE) {
            return stored;
        }
        byte[] record = new byte[stored.remaining()];
        stored.get(record);
        Bytes content = cipher.decrypt(Bytes.wrap(record), cipherPlace(segment, offset, time));
        return content == null ? null : content.asByteBuffer();
    }

    private byte[] cipherPlace(Segment segment, long offset, long time) {
        return ByteBuffer.allocate(1 + 4 * Long.BYTES)
                .put((byte) 'H')
                .putLong(clusterId)
                .putLong(segment.number())
                .putLong(offset)
                .putLong(time)
                .array();
    }

    /** Returns a span that includes every record that was between two others. */
    private static Coverage.Gap damage(Segment segment, long before, long after) {
        return new Coverage.Gap(
                segment.stream(),
                Math.max(segment.since(), before - segment.disorderMillis()),
                Math.min(segment.until(), after + segment.disorderMillis()),
                Coverage.Cause.DAMAGED,
                0);
    }

    /** Returns the payload length of the record at an offset, or -1 if there is no valid one. */
    private int validLength(ByteBuffer content, long number, int offset) {
        byte[] bytes = content.array();
        int length = content.getInt(offset);
        boolean valid =
                length >= 0
                        && length <= content.limit() - offset - HEADER_BYTES
                        && content.getInt(offset + HEADER_CRC)
                                == headerCrc(bytes, offset, number, offset)
                        && content.getInt(offset + PAYLOAD_CRC)
                                == payloadCrc(bytes, offset, length);
        return valid ? length : -1;
    }

    private int payloadCrc(byte[] bytes, int start, int length) {
        crc.reset();
        crc.update(bytes, start + HEADER_BYTES, length);
        return (int) crc.getValue();
    }

    private int headerCrc(byte[] bytes, int start, long number, long offset) {
        crc.reset();
        crc.update(place.clear().putLong(clusterId).putLong(number).putLong(offset).array());
        crc.update(bytes, start, HEADER_CRC);
        return (int) crc.getValue();
    }
}
