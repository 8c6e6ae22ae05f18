package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.io.InputStream;
import java.util.Iterator;
import java.util.Optional;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;

/**
 * Streams all data of a storage (Raft log, key-value pairs, snapshot and regions) to a {@link
 * ContentSink}, using bounded memory.
 */
final class ContentSource {
    private static final int ENTRIES_MAX = 1 << 10;
    private static final int PIECE_BYTES = 64 << 10;

    private ContentSource() {}

    /**
     * Reads the storage. Must run on the thread that uses {@code storage}. Skips damaged region
     * records, and throws a storage exception for any other corrupt data or failed read.
     *
     * @return a description of the skipped region records, if any
     */
    static Optional<String> read(Storage storage, ContentSink sink) throws IOException {
        SortedRegions regions = new SortedRegions(storage.regions());
        readLog(storage.log(), regions.count() > 0, sink);
        try (OrderedStore.View view = storage.ordered().view()) {
            sink.state(view.applied());
            for (Space space : Space.values()) {
                Iterator<OrderedStore.Pair> pairs = view.scan(space, null, null);
                while (pairs.hasNext()) {
                    sink.pair(space, pairs.next());
                }
            }
        }
        readSnapshot(storage.snapshots(), sink);
        regions.read(sink);
        sink.end();
        return regions.damage();
    }

    private static void readLog(LogStore log, boolean regions, ContentSink sink)
            throws IOException {
        long base = log.firstIndex() - 1;
        sink.log(
                new ContentSink.LogHead(
                        log.metadata(), log.hardState(), base, log.term(base), regions));
        long end = log.lastIndex() + 1;
        long next = base + 1;
        while (next < end) {
            // Limit each read by the number of entries as well as by bytes, because empty entries
            // do not count toward the byte limit.
            for (LogRecord entry : log.read(next, Math.min(end, next + ENTRIES_MAX), PIECE_BYTES)) {
                sink.entry(entry);
                next++;
            }
        }
    }

    private static void readSnapshot(SnapshotStore snapshots, ContentSink sink) throws IOException {
        Optional<SnapshotStore.SnapshotId> latest = snapshots.latest();
        if (latest.isEmpty()) {
            return;
        }
        try (InputStream content = snapshots.read(latest.get())) {
            sink.snapshot(latest.get().index(), latest.get().term());
            byte[] piece = new byte[PIECE_BYTES];
            int length = content.readNBytes(piece, 0, piece.length);
            while (length > 0) {
                sink.snapshotBytes(piece, length);
                length = content.readNBytes(piece, 0, piece.length);
            }
        }
    }
}
