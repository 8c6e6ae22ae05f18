package org.pdtoolkit.cluster.region;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.RegionValidator;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;

/**
 * Decodes and encodes a {@link Region} without generated protobuf objects. This avoids allocations
 * for each heartbeat; see {@link RegionHeartbeatDecoder}.
 */
public final class RegionCodec {
    private static final int NUMBER = WireFormat.WIRETYPE_VARINT;
    private static final int BYTES = WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int USUAL_BYTES = 160;

    /** The encoded message being decoded. The start and end key offsets point into this buffer. */
    private byte[] message;

    private long id;
    private int startFrom;
    private int startUntil;
    private int endFrom;
    private int endUntil;
    private long version;
    private long confVer;
    private int peerCount;

    /**
     * The protobuf fields other than id, keys, epoch and peers, concatenated in their encoded form.
     */
    private Bytes rest = Bytes.EMPTY;

    /**
     * Buffers the unparsed protobuf fields for {@link #rest} during decoding; null until the first
     * such field is found.
     */
    private ByteArrayOutputStream copied;

    private PeerCodec[] peers = {new PeerCodec(), new PeerCodec(), new PeerCodec()};

    /**
     * Resets the decoder.
     *
     * @param source the buffer that contains the next region
     */
    void clear(byte[] source) {
        message = source;
        id = 0;
        startFrom = startUntil = 0;
        endFrom = endUntil = 0;
        version = 0;
        confVer = 0;
        peerCount = 0;
        rest = Bytes.EMPTY;
        copied = null;
    }

    /**
     * Decodes a stored region, which has no leader or statistics.
     *
     * @throws IOException if the bytes are not a valid region
     */
    public org.pdtoolkit.schedule.region.Region decode(Bytes encoded) throws IOException {
        return decode(encoded.toArray(), null);
    }

    /** Like {@link #decode(Bytes)}. Reuses {@code previousEnd} if that equals the start key. */
    org.pdtoolkit.schedule.region.Region decode(byte[] encoded, Bytes previousEnd)
            throws IOException {
        clear(encoded);
        read(CodedInputStream.newInstance(message));
        finish();
        return region(null, previousEnd).build();
    }

    record KeyPosition(int from, int size) {}

    /** Finds the start key of an encoded region. It is empty if there is none that can be read. */
    static KeyPosition startKey(byte[] array, int from, int length) {
        CodedInputStream in = CodedInputStream.newInstance(array, from, length);
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (tag == (Region.START_KEY_FIELD_NUMBER << 3 | BYTES)) {
                    int size = in.readRawVarint32();
                    in.skipRawBytes(size);
                    return new KeyPosition(from + in.getTotalBytesRead() - size, size);
                }
                skipField(tag, in);
            }
            return new KeyPosition(from, 0);
        } catch (IOException reportedWhenDecoded) {
            return new KeyPosition(from, 0);
        }
    }

    /** Reads fields up to the current limit of {@code in}. */
    void read(CodedInputStream in) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case Region.ID_FIELD_NUMBER << 3 | NUMBER -> id = in.readUInt64();
                case Region.START_KEY_FIELD_NUMBER << 3 | BYTES -> {
                    int size = in.readRawVarint32();
                    startFrom = in.getTotalBytesRead();
                    in.skipRawBytes(size);
                    startUntil = startFrom + size;
                }
                case Region.END_KEY_FIELD_NUMBER << 3 | BYTES -> {
                    int size = in.readRawVarint32();
                    endFrom = in.getTotalBytesRead();
                    in.skipRawBytes(size);
                    endUntil = endFrom + size;
                }
                case Region.REGION_EPOCH_FIELD_NUMBER << 3 | BYTES -> {
                    int outer = in.pushLimit(in.readRawVarint32());
                    readEpoch(in);
                    in.popLimit(outer);
                }
                case Region.PEERS_FIELD_NUMBER << 3 | BYTES -> {
                    int outer = in.pushLimit(in.readRawVarint32());
                    nextPeer().read(in);
                    in.popLimit(outer);
                }
                default -> copyField(tag, in);
            }
        }
    }

    /**
     * Validates the fields that were copied without parsing. Call this after the last {@link
     * #read}.
     */
    void finish() throws InvalidProtocolBufferException {
        if (copied != null) {
            byte[] fields = copied.toByteArray();
            // Parse the copied fields once now to reject malformed ones. Clients get them as they
            // are,
            // and RegionMessages must not fail when it parses them.
            Region.parseFrom(fields);
            rest = Bytes.wrap(fields);
        }
    }

    private void copyField(int tag, CodedInputStream in) throws IOException {
        if (copied == null) {
            copied = new ByteArrayOutputStream();
        }
        byte[] encodedTag = new byte[CodedOutputStream.computeUInt32SizeNoTag(tag)];
        CodedOutputStream.newInstance(encodedTag).writeUInt32NoTag(tag);
        copied.writeBytes(encodedTag);
        int from = in.getTotalBytesRead();
        skipField(tag, in);
        copied.write(message, from, in.getTotalBytesRead() - from);
    }

    /** Skips an unknown field, and rejects the end of a group that never began. */
    static void skipField(int tag, CodedInputStream in) throws IOException {
        if (!in.skipField(tag)) {
            throw new InvalidProtocolBufferException("an end-group tag without a start-group tag");
        }
    }

    /** Throws if a peer list of the given size is already at the limit. */
    static void checkRoomForPeer(int size) throws InvalidProtocolBufferException {
        if (size >= RegionValidator.PEERS_MAX) {
            throw new InvalidProtocolBufferException(
                    "more than " + RegionValidator.PEERS_MAX + " peers in a region");
        }
    }

    private void readEpoch(CodedInputStream in) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case RegionEpoch.VERSION_FIELD_NUMBER << 3 | NUMBER -> version = in.readUInt64();
                case RegionEpoch.CONF_VER_FIELD_NUMBER << 3 | NUMBER -> confVer = in.readUInt64();
                default -> skipField(tag, in);
            }
        }
    }

    private PeerCodec nextPeer() throws InvalidProtocolBufferException {
        checkRoomForPeer(peerCount);
        if (peerCount == peers.length) {
            peers = Arrays.copyOf(peers, 2 * peerCount);
            for (int i = peerCount; i < peers.length; i++) {
                peers[i] = new PeerCodec();
            }
        }
        PeerCodec peer = peers[peerCount++];
        peer.clear();
        return peer;
    }

    long id() {
        return id;
    }

    int peerCount() {
        return peerCount;
    }

    /**
     * Returns a builder with the decoded metadata.
     *
     * @param known the cached region, whose equal keys and peers are reused; may be null
     */
    org.pdtoolkit.schedule.region.Region.Builder region(
            org.pdtoolkit.schedule.region.Region known) {
        return region(known, known == null ? null : known.startKey());
    }

    private org.pdtoolkit.schedule.region.Region.Builder region(
            org.pdtoolkit.schedule.region.Region known, Bytes knownStart) {
        Bytes start = key(startFrom, startUntil, knownStart);
        Bytes end = key(endFrom, endUntil, known == null ? null : known.endKey());
        return org.pdtoolkit.schedule.region.Region.builder(id)
                .span(new KeySpan(start, end))
                .epoch(version, confVer)
                .peers(peers(known))
                .rest(known != null && rest.equals(known.rest()) ? known.rest() : rest);
    }

    private Bytes key(int from, int until, Bytes known) {
        return known != null && same(from, until, known)
                ? known
                : Bytes.copyOf(message, from, until);
    }

    private boolean same(int from, int until, Bytes known) {
        if (until - from != known.size()) {
            return false;
        }
        // Compare from the end, because neighbouring keys share a prefix.
        for (int i = until - from - 1; i >= 0; i--) {
            if (message[from + i] != known.at(i)) {
                return false;
            }
        }
        return true;
    }

    private List<Peer> peers(org.pdtoolkit.schedule.region.Region known) {
        if (known != null && known.peerCount() == peerCount) {
            int at = 0;
            while (at < peerCount && peers[at].matches(known, at)) {
                at++;
            }
            if (at == peerCount) {
                return known.peers();
            }
        }
        Peer[] all = new Peer[peerCount];
        for (int i = 0; i < peerCount; i++) {
            all[i] = peers[i].peer();
        }
        return Arrays.asList(all);
    }

    /**
     * Encodes a region for storage: its id, keys, epoch and peers, and any other protobuf fields,
     * which are kept in encoded form.
     */
    public static byte[] encode(org.pdtoolkit.schedule.region.Region region) {
        ProtoWriter out = new ProtoWriter(USUAL_BYTES);
        write(out, region);
        return out.toArray();
    }

    /** Writes the fields of a {@code metapb.Region}. */
    static void write(ProtoWriter out, org.pdtoolkit.schedule.region.Region region) {
        out.number(Region.ID_FIELD_NUMBER, region.id());
        key(out, Region.START_KEY_FIELD_NUMBER, region.startKey());
        key(out, Region.END_KEY_FIELD_NUMBER, region.endKey());
        Epoch epoch = region.epoch();
        int start = out.begin(Region.REGION_EPOCH_FIELD_NUMBER);
        out.number(RegionEpoch.CONF_VER_FIELD_NUMBER, epoch.confVer());
        out.number(RegionEpoch.VERSION_FIELD_NUMBER, epoch.version());
        out.end(start);
        for (int i = 0; i < region.peerCount(); i++) {
            PeerCodec.write(out, Region.PEERS_FIELD_NUMBER, region, i);
        }
        if (!region.rest().isEmpty()) {
            out.raw(region.rest());
        }
    }

    private static void key(ProtoWriter out, int field, Bytes key) {
        if (!key.isEmpty()) {
            out.bytes(field, key);
        }
    }
}
