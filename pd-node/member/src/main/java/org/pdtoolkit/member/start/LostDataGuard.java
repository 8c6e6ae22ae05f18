package org.pdtoolkit.member.start;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * Keeps a member from starting after a {@link LostDataException}. Only the current leader knows
 * what the member has acknowledged: the next one would accept it, and an offline check finds an
 * older copy intact.
 */
public final class LostDataGuard {
    private LostDataGuard() {}

    /** Returns a handler of fatal errors that first writes the marker if data was lost. */
    public static Consumer<Throwable> writing(
            Path dataDir, long memberId, Consumer<Throwable> onFatal) {
        return failure -> {
            if (failure instanceof LostDataException) {
                try {
                    StopMarker.LOST_DATA.write(dataDir, memberId, failure.getMessage());
                } catch (IOException e) {
                    failure.addSuppressed(e);
                }
            }
            onFatal.accept(failure);
        };
    }

    /**
     * Call at every start. Passes if force-new-cluster is due, because that accepts lost writes.
     *
     * @throws NodeStartException if an earlier run of this member has written the marker
     */
    public static void requireAbsent(NodeOptions options, long memberId) {
        Optional<String> reason = StopMarker.LOST_DATA.read(options.dataDir(), memberId);
        if (reason.isEmpty()) {
            return;
        }
        if (!ForcedCluster.isDue(options)) {
            throw new NodeStartException(
                    reason.get()
                            + ". If this is the last copy, run 'pdctl recover'"
                            + ForcedCluster.whyIgnored(options));
        }
    }

    /** Deletes the marker, once the log has the entries of force-new-cluster. */
    static void accept(Path dataDir) throws IOException {
        if (Files.deleteIfExists(StopMarker.LOST_DATA.in(dataDir))) {
            DurableFiles.syncDirectory(dataDir);
        }
    }
}
