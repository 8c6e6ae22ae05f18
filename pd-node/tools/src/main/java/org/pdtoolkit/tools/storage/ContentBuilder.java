package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.units.ByteSize;

/**
 * A {@link ContentSink} that writes the streamed log entries, key-value pairs, Raft snapshot and
 * regions into a new storage, using bounded memory.
 *
 * <p>The storage sees these calls in order: {@code initialize} with the metadata; {@code reset} to
 * the log's base index, if any; {@code append} for each chunk of entries, always with the final
 * hard state; {@code commit} for each batch of pairs; the snapshot and the regions; {@code sync}.
 * Only the last batch carries the applied state, so a partly filled storage reports applied index
 * 0.
 */
final class ContentBuilder implements ContentSink {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int CHUNK_RECORDS = 1 << 10;
    private static final int PAIR_OVERHEAD = 32;

    /** Heap overhead of a pair in a backend that keeps its pairs in the heap. */
    private static final int PAIR_HEAP_BYTES = 160;

    private final Storage storage;
    private final List<LogRecord> entries = new ArrayList<>();
    private final List<RegionStore.Write> regions = new ArrayList<>();
    private Batch batch = new Batch();
    private long chunkBytes;
    private long heapBytes;
    private HardState hard;
    private AppliedState applied;
    private SnapshotStore.Writer snapshot;

    /**
     * Creates a builder.
     *
     * @param storage an empty storage, which the caller must close
     */
    ContentBuilder(Storage storage) {
        this.storage = storage;
    }

    @Override
    public void log(LogHead head) {
        hard = head.hard();
        head.metadata().ifPresent(storage.log()::initialize);
        if (head.baseIndex() != 0 || head.baseTerm() != 0) {
            storage.log().reset(head.baseIndex(), head.baseTerm(), hard);
        }
    }

    @Override
    public void entry(LogRecord entry) {
        entries.add(entry);
        chunkBytes += entry.data().size();
        if (chunkBytes >= CHUNK_BYTES || entries.size() >= CHUNK_RECORDS) {
            append();
        }
    }

    private void append() {
        storage.log().append(hard, entries);
        entries.clear();
        chunkBytes = 0;
    }

    @Override
    public void state(AppliedState state) {
        if (!entries.isEmpty() || !hard.equals(storage.log().hardState())) {
            append();
        }
        applied = state;
    }

    @Override
    public void pair(Space space, Pair pair) {
        requireHeap(pair);
        batch.put(space, pair.key(), pair.value());
        chunkBytes += PAIR_OVERHEAD + pair.key().size() + pair.value().size();
        if (chunkBytes >= CHUNK_BYTES) {
            commit(AppliedState.NONE);
        }
    }

    /** Fails before the heap is full, because a JVM that runs out of memory cannot clean up. */
    private void requireHeap(Pair pair) {
        heapBytes += (long) PAIR_HEAP_BYTES + pair.key().size() + pair.value().size();
        long heap = Runtime.getRuntime().maxMemory();
        if (heapBytes > heap / 2 && storage.ordered().keepsPairsInHeap()) {
            throw new OfflineException(
                    ExitCode.FAILED,
                    "this storage backend keeps all data in memory, and the data needs more than"
                            + " half of the heap of "
                            + ByteSize.formatRounded(heap)
                            + "; nothing was written. Use the h2 backend, or set a larger heap with"
                            + " PD_NODE_HEAP");
        }
    }

    private void commit(AppliedState at) {
        storage.ordered().commit(batch, at);
        batch = new Batch();
        chunkBytes = 0;
    }

    @Override
    public void snapshot(long index, long term) {
        snapshot = storage.snapshots().create(index, term);
    }

    @Override
    public void snapshotBytes(byte[] piece, int length) throws IOException {
        snapshot.stream().write(piece, 0, length);
    }

    @Override
    public void region(long id, Bytes value) {
        regions.add(new RegionStore.Write(id, value));
        if (regions.size() >= CHUNK_RECORDS) {
            storage.regions().write(regions);
            regions.clear();
        }
    }

    @Override
    public void end() {
        storage.regions().write(regions);
        storage.regions().sync();
        commit(applied);
        storage.ordered().sync();
        if (snapshot != null) {
            snapshot.publish();
            snapshot.close();
        }
    }
}
