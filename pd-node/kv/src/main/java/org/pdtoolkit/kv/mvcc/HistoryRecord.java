package org.pdtoolkit.kv.mvcc;

import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.codec.ByteReader;
import org.pdtoolkit.kv.codec.ByteWriter;

/**
 * Encodes one put or deletion as a value in the storage's {@code HISTORY} key space: a byte for the
 * format and record type, then the key. A put continues with the create revision, version, lease
 * and value.
 */
final class HistoryRecord {
    private static final int PUT_1 = 0x10;
    private static final int TOMBSTONE_1 = 0x11;

    private HistoryRecord() {}

    static Bytes ofPut(Bytes key, Version version, Bytes value) {
        return new ByteWriter(key.size() + value.size() + 32)
                .writeByte(PUT_1)
                .writeBytes(key)
                .writeVarint(version.createRevision())
                .writeVarint(version.version())
                .writeSigned(version.lease())
                .writeRaw(value)
                .toBytes();
    }

    static Bytes ofTombstone(Bytes key) {
        return new ByteWriter(key.size() + 8).writeByte(TOMBSTONE_1).writeBytes(key).toBytes();
    }

    /**
     * Decodes a record. A tombstone has version 0.
     *
     * @param withValue whether to decode the value; if false, it is left empty
     * @throws IllegalArgumentException if the record is malformed
     */
    static KeyValue decode(long revision, Bytes record, boolean withValue) {
        ByteReader reader = new ByteReader(record);
        int format = reader.readByte();
        Bytes key = reader.readBytes();
        if (format == TOMBSTONE_1) {
            reader.expectEnd();
            return new KeyValue(key, Bytes.EMPTY, 0, revision, 0, 0);
        }
        if (format != PUT_1) {
            throw new IllegalArgumentException("unknown MVCC history record format " + format);
        }
        long createRevision = reader.readVarint();
        long version = reader.readVarint();
        long lease = reader.readSigned();
        Bytes value = withValue ? reader.readRest() : Bytes.EMPTY;
        return new KeyValue(key, value, createRevision, revision, version, lease);
    }
}
