package org.pdtoolkit.tools.snapshot;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Optional;
import org.pdtoolkit.member.content.ContentEncoder;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.start.BootstrapState;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.placement.RecoveryMargins;
import org.pdtoolkit.tools.storage.ContentDecoder;
import org.pdtoolkit.tools.storage.NewDirectory;

/**
 * Builds a data directory as {@code pd-node snapshot restore} does with its default margins. The
 * command itself needs the default file system and resolves host names.
 */
public final class SnapshotRestore {
    private SnapshotRestore() {}

    /** Creates the data directory of one member of a new cluster from a snapshot without digest. */
    public static void restore(byte[] snapshot, InitialCluster cluster, NodeOptions member)
            throws IOException {
        BootstrapState group = BootstrapState.of(cluster, member.name());
        PendingRecovery recovery = new PendingRecovery(Optional.of(RecoveryMargins.DEFAULT));
        try (NewDirectory target = NewDirectory.begin(member.dataDir(), member.storage())) {
            target.build(sink -> {
                ContentEncoder encoder = new ContentEncoder();
                ContentDecoder.decodeSnapshot(
                        "backup",
                        new ByteArrayInputStream(snapshot),
                        new RestoreTransformer(ContentSink.all(sink, encoder), group, 0, recovery));
                return encoder.sha256();
            });
        }
    }
}
