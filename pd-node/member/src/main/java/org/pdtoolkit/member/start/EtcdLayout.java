package org.pdtoolkit.member.start;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.StorageFormat;

/**
 * Prevents pd-node from starting on a data directory of PD or etcd, and vice versa. Each program
 * would mistake the other's directory for an empty one and bootstrap a cluster with a new id, which
 * makes TiKV panic.
 *
 * <p>pd-node refuses a directory with the files of PD or etcd. Its own directories hold a text file
 * in place of etcd's directory {@code member/snap}, which etcd creates before it opens any file, so
 * pd-server and etcd exit without a change. A second text file takes the place of the first WAL
 * segment, because tidb-operator looks for {@code member/wal} to detect a restart.
 */
public final class EtcdLayout {
    private static final String WAL_DIRECTORY = "member/wal";
    private static final String MARKER = WAL_DIRECTORY + "/0000000000000000-0000000000000000.wal";
    private static final String SNAPSHOTS = "member/snap";
    private static final byte[] SNAPSHOTS_CONTENT =
            ("This is a data directory of pd-node. This file makes pd-server and etcd exit"
                            + " before they change anything here. Do not delete it.\n")
                    .getBytes(StandardCharsets.US_ASCII);
    private static final byte[] MARKER_CONTENT =
            ("This is a data directory of pd-node. This file is not a WAL segment: it makes"
                            + " pd-server and etcd fail here instead of bootstrapping a new"
                            + " cluster. Do not delete it.\n")
                    .getBytes(StandardCharsets.US_ASCII);

    /**
     * Files that identify a data directory of PD or etcd even if {@code --wal-dir} has placed the
     * WAL elsewhere.
     */
    private static final List<String> FOREIGN = List.of("region-meta", "hot-region");

    /**
     * The file that identifies a placeholder of {@code pdctl migrate plan}'s script: a directory
     * that takes the place of data which another program serves, or which is not yet restored.
     */
    private static final String PLACEHOLDER = "MIGRATION";

    /**
     * The file that exists while an offline tool fills a data directory, or was killed doing so.
     */
    public static final String IMPORTING = "IMPORTING";

    /** The directory that a mount point may have. It is not data, and only root can read it. */
    public static final String LOST_AND_FOUND = "lost+found";

    private EtcdLayout() {}

    /**
     * Checks that no offline tool has left the data directory half-filled.
     *
     * @throws NodeStartException if one has
     */
    private static void refuseUnfinished(Path dataDir) {
        if (Files.exists(dataDir.resolve(IMPORTING))) {
            throw new NodeStartException(
                    dataDir
                            + " is incomplete: a snapshot restore, storage import or storage"
                            + " convert into it is running or was interrupted. Run that command"
                            + " again");
        }
    }

    /**
     * Checks, before anything is written, that a data directory does not belong to PD or etcd. A
     * directory formatted by pd-node always passes, even with stray files that a failed start of
     * pd-server left in it.
     *
     * @throws NodeStartException if the directory belongs to PD or etcd, or is the placeholder of a
     *     migration
     */
    public static void refuseForeign(Path dataDir) {
        refuseUnfinished(dataDir);
        if (isPlaceholder(dataDir)) {
            throw new NodeStartException(
                    dataDir
                            + " is a placeholder of a migration and holds no data. Starting here"
                            + " would bootstrap a new cluster with another id. Run the script from"
                            + " 'pdctl migrate plan' to move the cluster to pd-node");
        }
        try {
            boolean formatted = StorageFormat.of(dataDir).isPresent();
            Optional<Path> found = foreignFile(dataDir);
            if (found.isPresent() && !formatted) {
                throw new NodeStartException(
                        dataDir
                                + " is a data directory of pd-server or etcd (it has "
                                + dataDir.relativize(found.get())
                                + "), which pd-node cannot read. Starting here would bootstrap a"
                                + " new cluster with another id. Nothing was changed: start"
                                + " pd-server or etcd on it again, or give pd-node its own"
                                + " --data-dir");
            }
        } catch (IOException e) {
            throw new NodeStartException("cannot read the data directory " + dataDir + ": " + e, e);
        }
    }

    /** Returns whether the directory is the placeholder of a migration. */
    public static boolean isPlaceholder(Path dataDir) {
        return Files.exists(dataDir.resolve(PLACEHOLDER));
    }

    private static Optional<Path> foreignFile(Path dataDir) throws IOException {
        Optional<Path> found =
                FOREIGN.stream().map(dataDir::resolve).filter(Files::exists).findFirst();
        if (found.isPresent()) {
            return found;
        }
        Path snapshots = dataDir.resolve(SNAPSHOTS);
        if (Files.isDirectory(snapshots)) {
            return Optional.of(snapshots);
        }
        for (Path segment : segments(dataDir)) {
            if (!isMarker(segment)) {
                return Optional.of(segment);
            }
        }
        return Optional.empty();
    }

    private static List<Path> segments(Path dataDir) throws IOException {
        Path wal = dataDir.resolve(WAL_DIRECTORY);
        if (!Files.isDirectory(wal)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(wal)) {
            return files.filter(file -> file.toString().endsWith(".wal")).toList();
        }
    }

    private static boolean isMarker(Path segment) throws IOException {
        return Files.size(segment) == MARKER_CONTENT.length
                && Arrays.equals(Files.readAllBytes(segment), MARKER_CONTENT);
    }

    /**
     * Writes the files that make pd-server and etcd exit on this pd-node directory. Never replaces
     * real data of those programs.
     */
    public static void mark(Path dataDir) throws IOException {
        undoWalRepair(dataDir);
        if (segments(dataDir).isEmpty()) {
            DurableFiles.createDirectories(dataDir.resolve(WAL_DIRECTORY));
            DurableFiles.replace(dataDir.resolve(MARKER), MARKER_CONTENT);
        }
        if (!Files.exists(dataDir.resolve(SNAPSHOTS))) {
            DurableFiles.replace(dataDir.resolve(SNAPSHOTS), SNAPSHOTS_CONTENT);
        }
    }

    /**
     * Cleans up after pd-server on a directory that had only the false WAL segment. etcd truncates
     * that segment, keeps a copy of it, and leaves preallocated segments and an empty database.
     */
    private static void undoWalRepair(Path dataDir) throws IOException {
        Path marker = dataDir.resolve(MARKER);
        Path copy = marker.resolveSibling(marker.getFileName() + ".broken");
        if (!Files.isRegularFile(copy)
                || !isMarker(copy)
                || !segments(dataDir).equals(List.of(marker))
                || Files.size(marker) > 0) {
            return;
        }
        Path snapshots = dataDir.resolve(SNAPSHOTS);
        Path aside = snapshots.resolveSibling("snap.unused");
        // Renamed, because an etcd with --wal-dir may have used the directory before pd-node.
        if (Files.isDirectory(snapshots) && !Files.exists(aside)) {
            DurableFiles.rename(snapshots, aside);
        }
        Files.deleteIfExists(marker.resolveSibling("0.tmp"));
        Files.deleteIfExists(marker.resolveSibling("1.tmp"));
        DurableFiles.rename(copy, marker);
    }
}
