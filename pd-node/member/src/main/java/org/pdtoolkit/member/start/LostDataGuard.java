package org.pdtoolkit.member.start;

import java.io.IOException;
import java.io.UncheckedIOException;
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
     * Call at every start. Force-new-cluster deletes the marker, because it accepts lost writes.
     *
     * @throws NodeStartException if an earlier run of this member has written the marker
     */
    public static void requireAbsent(NodeOptions options, long memberId) {
        Path file = StopMarker.LOST_DATA.in(options.dataDir());
        Optional<String> reason = StopMarker.LOST_DATA.read(options.dataDir(), memberId);
        if (reason.isEmpty()) {
            return;
        }
        if (!options.forceNewCluster()) {
            throw new NodeStartException(
                    reason.get() + ". If this is the last copy, run 'pdctl recover'");
        }
        try {
            Files.delete(file);
            DurableFiles.syncDirectory(options.dataDir());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + file, e);
        }
    }
}
