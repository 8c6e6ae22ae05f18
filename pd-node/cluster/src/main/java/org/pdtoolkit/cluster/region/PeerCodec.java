package org.pdtoolkit.cluster.region;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.wire.metapb.Peer;

/**
 * Decodes and encodes a {@link Peer} without generated protobuf objects. This avoids allocations
 * for each heartbeat; see {@link RegionHeartbeatDecoder}.
 */
final class PeerCodec {
    private static final int NUMBER = WireFormat.WIRETYPE_VARINT;

    private long id;
    private long storeId;
    private int role;
    private boolean witness;

    void clear() {
        id = 0;
        storeId = 0;
        role = 0;
        witness = false;
    }

    /** Reads fields up to the current limit of {@code in}. */
    void read(CodedInputStream in) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case Peer.ID_FIELD_NUMBER << 3 | NUMBER -> id = in.readUInt64();
                case Peer.STORE_ID_FIELD_NUMBER << 3 | NUMBER -> storeId = in.readUInt64();
                case Peer.ROLE_FIELD_NUMBER << 3 | NUMBER -> role = in.readEnum();
                case Peer.IS_WITNESS_FIELD_NUMBER << 3 | NUMBER -> witness = in.readBool();
                default -> RegionCodec.skipField(tag, in);
            }
        }
    }

    long storeId() {
        return storeId;
    }

    /** Returns whether the decoded peer equals the one at an index of the cached region. */
    boolean matches(Region known, int index) {
        return id == known.peerId(index)
                && storeId == known.storeId(index)
                && role == known.role(index).ordinal()
                && witness == known.isWitness(index);
    }

    org.pdtoolkit.schedule.region.Peer peer() {
        return new org.pdtoolkit.schedule.region.Peer(
                id, storeId, RegionMessages.role(role), witness);
    }

    /** Writes the peer at an index of a region as a nested message. */
    static void write(ProtoWriter out, int field, Region region, int index) {
        int start = out.begin(field);
        fields(
                out,
                region.peerId(index),
                region.storeId(index),
                region.role(index),
                region.isWitness(index));
        out.end(start);
    }

    /** Writes a peer as a nested message, which is empty if the peer is null. */
    static void write(ProtoWriter out, int field, org.pdtoolkit.schedule.region.Peer peer) {
        int start = out.begin(field);
        if (peer != null) {
            fields(out, peer.id(), peer.storeId(), peer.role(), peer.witness());
        }
        out.end(start);
    }

    private static void fields(
            ProtoWriter out, long id, long storeId, PeerRole role, boolean witness) {
        out.number(Peer.ID_FIELD_NUMBER, id);
        out.number(Peer.STORE_ID_FIELD_NUMBER, storeId);
        out.number(Peer.ROLE_FIELD_NUMBER, role.ordinal());
        out.number(Peer.IS_WITNESS_FIELD_NUMBER, witness ? 1 : 0);
    }
}
