package org.pdtoolkit.tools.bbolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Repairs the checksums of a changed bbolt file. */
public final class BoltChecksums {
    private BoltChecksums() {}

    public static void seal(ByteBuffer metaPage) {
        metaPage.order(ByteOrder.LITTLE_ENDIAN)
                .putLong(BoltFormat.CHECKSUM_OFFSET, BoltFormat.checksum(metaPage));
    }
}
