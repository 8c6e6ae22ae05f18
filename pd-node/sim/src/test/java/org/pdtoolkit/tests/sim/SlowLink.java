package org.pdtoolkit.tests.sim;

import java.util.List;
import org.pdtoolkit.raft.Message;

/** The bandwidth towards one member. Appends and snapshots queue up; heartbeats overtake them. */
final class SlowLink {
    private static final int HEADER_BYTES = 64;

    private final World world;
    private final long bytesPerSecond;
    private long freeAt;

    long carriedBytes;
    int snapshots;

    SlowLink(World world, long bytesPerSecond) {
        this.world = world;
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Queues an append, and returns the time until it has arrived. */
    long append(Message message) {
        return carry(message.entries().stream().mapToLong(entry -> entry.data().length).sum());
    }

    /** Like {@link #append}, for the pieces of a snapshot. */
    long snapshot(List<byte[]> pieces) {
        snapshots++;
        return carry(pieces.stream().mapToLong(piece -> piece.length).sum());
    }

    private long carry(long payload) {
        long bytes = HEADER_BYTES + payload;
        carriedBytes += bytes;
        freeAt = Math.max(freeAt, world.now()) + bytes * World.SECOND / bytesPerSecond;
        return freeAt - world.now();
    }
}
