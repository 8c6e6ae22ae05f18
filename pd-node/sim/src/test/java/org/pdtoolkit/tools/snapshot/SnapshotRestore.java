package org.pdtoolkit.tools.snapshot;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.pdtoolkit.member.start.BootstrapState;
import org.pdtoolkit.placement.PdRestore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.tools.storage.ContentDecoder;
import org.pdtoolkit.tools.storage.StorageSinks;

/**
 * Transforms a snapshot as {@code pd-node snapshot restore} does with its default margins. The
 * command itself needs the default file system and resolves host names.
 */
public final class SnapshotRestore {
    private SnapshotRestore() {}

    /** Fills the empty storage of one member of a new cluster from a snapshot without digest. */
    public static void restore(byte[] snapshot, BootstrapState group, Storage target)
            throws IOException {
        RestoreMargins margins =
                new RestoreMargins(PdRestore.ID_MARGIN, PdRestore.TIMESTAMP_MARGIN_SECONDS);
        ContentDecoder.decodeSnapshot(
                "backup",
                new ByteArrayInputStream(snapshot),
                new RestoreTransformer(StorageSinks.into(target), group, 0, margins));
    }
}
