package org.pdtoolkit.cluster.region;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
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

    boolean matches(org.pdtoolkit.schedule.region.Peer known) {
        return id == known.id()
                && storeId == known.storeId()
                && role == known.role().ordinal()
                && witness == known.witness();
    }

    /**
     * Returns the decoded peer, reusing the cached region's peer object if it is equal.
     *
     * @param known the cached region, or null
     */
    org.pdtoolkit.schedule.region.Peer peer(Region known) {
        org.pdtoolkit.schedule.region.Peer peer = known == null ? null : known.peer(id);
        return peer != null && matches(peer)
                ? peer
                : new org.pdtoolkit.schedule.region.Peer(
                        id, storeId, RegionMessages.role(role), witness);
    }

    /** Writes a peer as a nested message, which is empty if the peer is null. */
    static void write(ProtoWriter out, int field, org.pdtoolkit.schedule.region.Peer peer) {
        int start = out.begin(field);
        if (peer != null) {
            out.number(Peer.ID_FIELD_NUMBER, peer.id());
            out.number(Peer.STORE_ID_FIELD_NUMBER, peer.storeId());
            out.number(Peer.ROLE_FIELD_NUMBER, peer.role().ordinal());
            out.number(Peer.IS_WITNESS_FIELD_NUMBER, peer.witness() ? 1 : 0);
        }
        out.end(start);
    }
}
