package org.pdtoolkit.raft;

import java.util.Objects;

/**
 * An initial member of a new group.
 *
 * @param context passed to the application in the entry that adds the peer; not copied
 */
public record Peer(long id, byte[] context) {
    public Peer {
        Objects.requireNonNull(context, "context");
    }
}
