package org.pdtoolkit.member.content;

import java.util.zip.CRC32C;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;

/**
 * Computes a CRC-32C over the replicated key-value pairs in order. The pairs of each {@code Space}
 * are preceded by the id of that space. Not thread-safe.
 */
public final class StateChecksum {
    private final CRC32C crc = new CRC32C();
    private Space current;

    public void add(Space space, Pair pair) {
        if (space != current) {
            current = space;
            crc.update(space.id());
        }
        crc.update(pair.key().asByteBuffer());
        crc.update(pair.value().asByteBuffer());
    }

    public int value() {
        return (int) crc.getValue();
    }
}
