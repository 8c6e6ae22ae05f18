package org.pdtoolkit.pdapi.grpc.tso;

import org.pdtoolkit.placement.tso.Timestamps;
import org.pdtoolkit.wire.pdpb.Timestamp;

/** Converts between a 64-bit timestamp and its protobuf form, with physical and logical parts. */
final class TimestampMessages {
    private TimestampMessages() {}

    static long of(Timestamp timestamp) {
        return (timestamp.getPhysical() << Timestamps.LOGICAL_BITS) + timestamp.getLogical();
    }

    static Timestamp.Builder builder(long timestamp) {
        return Timestamp.newBuilder()
                .setPhysical(Timestamps.physicalMillis(timestamp))
                .setLogical(Timestamps.logical(timestamp));
    }
}
