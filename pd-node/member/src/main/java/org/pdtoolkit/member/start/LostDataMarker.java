package org.pdtoolkit.member.start;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * The file that keeps a member from starting after a {@link LostDataException}. Only the current
 * leader knows what the member has acknowledged: the next one would accept it, and an offline check
 * finds an older copy intact. The format is that of {@link RemovalMarker}.
 */
public final class LostDataMarker {
    public static final String FILE = "lost-data";

    private LostDataMarker() {}

    /** Returns a handler of fatal errors that first writes the file if data was lost. */
    public static Consumer<Throwable> writing(
            Path dataDir, long memberId, Consumer<Throwable> onFatal) {
        return failure -> {
            if (failure instanceof LostDataException) {
                try {
                    RemovalMarker.writeFile(dataDir.resolve(FILE), memberId, failure.getMessage());
                } catch (IOException e) {
                    failure.addSuppressed(e);
                }
            }
            onFatal.accept(failure);
        };
    }

    public static boolean exists(Path dataDir, long memberId) {
        return RemovalMarker.readFile(dataDir.resolve(FILE), memberId).isPresent();
    }

    /**
     * Call at every start. Force-new-cluster deletes the file, because it accepts lost writes.
     *
     * @throws NodeStartException if an earlier run of this member has written the file
     */
    public static void requireAbsent(NodeOptions options, long memberId) {
        Path file = options.dataDir().resolve(FILE);
        Optional<String> reason = RemovalMarker.readFile(file, memberId);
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
