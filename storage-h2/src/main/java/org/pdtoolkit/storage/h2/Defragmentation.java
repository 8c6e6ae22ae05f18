package org.pdtoolkit.storage.h2;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.SFChunk;

/**
 * One defragmentation of an MVStore, in bounded steps between which the maps may change.
 *
 * <ol>
 *   <li>Writes every pair again, in key order. This merges the leaves that deletions have thinned
 *       out. Rewriting chunk by chunk would not, and would rewrite the inner pages many times.
 *   <li>Rewrites what is left in the old chunks, which is MVStore's own metadata, and in the new
 *       chunks that are already sparse.
 *   <li>Moves the chunks to the start of the file.
 * </ol>
 *
 * <p>Each phase covers only what existed when it began, so the steps come to an end under any load.
 * The chunks that an open view needs are not freed.
 */
final class Defragmentation {
    /** A pair of this size has a leaf almost to itself, so there is nothing to merge. */
    private static final int LARGE_PAIR_BYTES = 2048;

    /** A chunk is sparse if less than this percentage of it is live. */
    private static final int SPARSE_PERCENT = 80;

    /** Space in sparse chunks that is not worth a rewrite under an old view. */
    private static final int SLACK_BYTES = 64 << 10;

    /** The number of steps that wait for readers of the old chunks. */
    private static final int WAITS_MAX = 16;

    private final BlockStore blocks;
    private final Runnable onRewrite;
    private final Deque<MapRewrite<?, ?>> maps = new ArrayDeque<>();
    private final long startVersion;
    private Deque<SFChunk> sparse;
    private int waits;
    private ChunkPacker packer;

    /**
     * @param oldReader whether a view of an earlier version is open. It keeps the old pages, so a
     *     rewrite would add to the file. Unless the chunks are sparse, they are then only moved.
     * @param onRewrite runs when the maps have new roots, before they are committed
     */
    Defragmentation(
            BlockStore blocks,
            Collection<MVMap<?, ?>> open,
            boolean oldReader,
            Runnable onRewrite) {
        this.blocks = blocks;
        this.onRewrite = onRewrite;
        this.startVersion = blocks.lastChunkVersion();
        if (oldReader && !hasSparseChunks()) {
            sparse = new ArrayDeque<>();
        } else {
            open.forEach(map -> maps.add(new MapRewrite<>(map)));
        }
    }

    /** Returns whether the chunks with live pages are sparse on average. */
    private boolean hasSparseChunks() {
        long bytes = 0;
        for (SFChunk chunk : blocks.chunksByPosition().values()) {
            bytes += chunk.maxLenLive > 0 ? BlockStore.bytesOf(chunk) : 0;
        }
        return blocks.liveBytes() * 100 < (bytes - SLACK_BYTES) * SPARSE_PERCENT;
    }

    /** Writes and commits about {@code bytes} bytes, and returns whether more steps are needed. */
    boolean step(long bytes) {
        blocks.dropDeadChunks();
        boolean more = true;
        if (!maps.isEmpty()) {
            rewriteMaps(bytes);
        } else if (sparse == null || !sparse.isEmpty()) {
            rewriteSparseChunks(bytes);
        } else if (packer == null && blocks.hasDeadChunks() && waits++ < WAITS_MAX) {
            blocks.touch();
        } else {
            if (packer == null) {
                packer = new ChunkPacker(blocks);
            }
            more = packer.step(bytes);
        }
        onRewrite.run();
        blocks.commit();
        return more;
    }

    private void rewriteMaps(long bytes) {
        for (long left = bytes; left > 0 && !maps.isEmpty(); ) {
            left -= maps.peek().advance(left);
            if (maps.peek().isDone()) {
                maps.remove();
            }
        }
    }

    private void rewriteSparseChunks(long bytes) {
        if (sparse == null) {
            long newest = blocks.lastChunkVersion();
            blocks.ageChunks();
            sparse = new ArrayDeque<>();
            blocks.chunksByPosition().values().stream()
                    .filter(chunk -> chunk.version <= newest)
                    .filter(chunk ->
                            chunk.version <= startVersion
                                    || BlockStore.isSparse(chunk, SPARSE_PERCENT))
                    .sorted(Comparator.comparingLong(chunk -> chunk.version))
                    .forEach(sparse::add);
        }
        blocks.evacuate(sparse, bytes);
    }

    /** Writes the pairs of one map again, up to the key that was its last at the start. */
    private static final class MapRewrite<K, V> {
        private final MVMap<K, V> map;
        private final K last;
        private K next;

        MapRewrite(MVMap<K, V> map) {
            this.map = map;
            this.last = map.lastKey();
            this.next = map.firstKey();
        }

        boolean isDone() {
            return next == null || map.isClosed();
        }

        /** Rewrites pairs that take about {@code bytes} of memory, and returns that amount. */
        long advance(long bytes) {
            if (isDone()) {
                return 0;
            }
            List<Map.Entry<K, V>> pairs = new ArrayList<>();
            long memory = 0;
            Cursor<K, V> cursor = map.cursor(next, last, false);
            while (memory < bytes && cursor.hasNext()) {
                K key = cursor.next();
                V value = cursor.getValue();
                int size = map.getKeyType().getMemory(key) + map.getValueType().getMemory(value);
                if (size < LARGE_PAIR_BYTES) {
                    map.remove(key);
                }
                pairs.add(Map.entry(key, value));
                memory += size;
            }
            next = cursor.hasNext() ? cursor.next() : null;
            pairs.forEach(pair -> map.put(pair.getKey(), pair.getValue()));
            return memory;
        }
    }
}
