package org.pdtoolkit.storage.h2;

import java.util.Map;
import java.util.NavigableMap;
import org.h2.mvstore.SFChunk;

/**
 * One pass over a file that moves chunks into its holes, so that the file can be truncated.
 *
 * <p>MVStore's own {@code compactMoveChunks} prefers the chunks between large holes, and never
 * moves one that is larger than its budget. It may therefore never reach the last chunk, which
 * alone determines the file's length.
 *
 * <p>The caller must commit after each step. Other commits may happen between the steps.
 */
final class ChunkPacker {
    /** A hole is left if the chunk behind it is this many times larger. */
    private static final int HOLE_RATIO = 8;

    private final BlockStore blocks;

    /** The file's length in blocks at the start. Ends the pass even if the file keeps growing. */
    private final long limit;

    /** The blocks before this one are packed. */
    private long frontier = BlockStore.FIRST_BLOCK;

    ChunkPacker(BlockStore blocks) {
        this.blocks = blocks;
        this.limit = blocks.size() / BlockFile.BLOCK;
    }

    /** Moves about {@code bytes} bytes, and returns whether the pass needs another step. */
    boolean step(long bytes) {
        NavigableMap<Long, SFChunk> chunks = blocks.chunksByPosition();
        for (long moved = 0; moved < bytes; ) {
            Map.Entry<Long, SFChunk> before = chunks.lowerEntry(frontier);
            if (before != null) {
                frontier = Math.max(frontier, before.getKey() + before.getValue().len);
            }
            Map.Entry<Long, SFChunk> after = chunks.ceilingEntry(frontier);
            if (after == null || frontier >= limit) {
                return false;
            }
            long hole = after.getKey() - frontier;
            SFChunk last = chunks.lastEntry().getValue();
            SFChunk chosen = last.len <= hole ? last : after.getValue();
            if (hole * HOLE_RATIO >= chosen.len) {
                moved += move(blocks, chunks, chosen, frontier);
            }
            frontier = chosen.block + chosen.len;
        }
        return true;
    }

    /**
     * Moves the last chunks into holes as long as they fit, about {@code bytes} bytes at most. Each
     * byte that is moved shortens the file.
     */
    static void moveTail(BlockStore blocks, long bytes) {
        NavigableMap<Long, SFChunk> chunks = blocks.chunksByPosition();
        for (long moved = 0; moved < bytes && !chunks.isEmpty(); ) {
            SFChunk last = chunks.lastEntry().getValue();
            long hole = blocks.firstHole(last.len);
            if (hole > last.block) {
                return;
            }
            moved += move(blocks, chunks, last, hole);
        }
    }

    private static long move(
            BlockStore blocks, NavigableMap<Long, SFChunk> chunks, SFChunk chunk, long block) {
        chunks.remove(chunk.block);
        blocks.move(chunk, block);
        chunks.put(block, chunk);
        return BlockStore.bytesOf(chunk);
    }
}
