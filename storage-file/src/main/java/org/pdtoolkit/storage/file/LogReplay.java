package org.pdtoolkit.storage.file;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.support.Fuse;

/**
 * Rebuilds the state of the log by replaying its frames in order. Reports corruption if no sequence
 * of {@code LogStore} calls could have written the frames.
 *
 * <p>If old segments were deleted, the first replayed entries are preceded by missing ones. A later
 * frame must then record a compaction that covers the missing entries. Used only by the thread that
 * opens the log.
 */
final class LogReplay {
    private final EntryIndex index;
    private HardState hard = HardState.EMPTY;
    private Bytes metadata;
    private long baseIndex;
    private long baseTerm;

    private Path file;
    private long salt;
    private int segment;
    private boolean segmentStarted;

    LogReplay(long cacheBytesMax) {
        index = new EntryIndex(1, cacheBytesMax);
    }

    EntryIndex index() {
        return index;
    }

    HardState hardState() {
        return hard;
    }

    Bytes metadata() {
        return metadata;
    }

    long baseIndex() {
        return baseIndex;
    }

    long baseTerm() {
        return baseTerm;
    }

    /** Sets the segment that the following frames belong to. */
    void segment(Path path, FileHeader header) {
        file = path;
        salt = header.salt();
        segment = Math.toIntExact(header.number());
        segmentStarted = false;
    }

    void frame(long offset, ByteBuffer body) {
        int type = body.remaining() < 8 ? 0 : body.getInt();
        if (segmentStarted == (type == LogBody.STATE)) {
            throw Fuse.corrupt(
                    file,
                    offset,
                    "frame type " + type,
                    segmentStarted
                            ? "an append or compact frame"
                            : "a state frame at the start of the segment");
        }
        switch (type) {
            case LogBody.STATE -> state(offset, LogBody.getState(body));
            case LogBody.APPEND -> append(offset, body);
            case LogBody.COMPACT -> compact(offset, body);
            default -> throw Fuse.corrupt(file, offset, "frame type " + type, "1, 2 or 3");
        }
        segmentStarted = true;
    }

    private void state(long offset, LogBody.State state) {
        if (metadata == null || state.startsOver()) {
            metadata = state.metadata();
            hard = state.hard();
            baseIndex = state.baseIndex();
            baseTerm = state.baseTerm();
            index.restart(state.last() + 1);
            return;
        }
        LogBody.State known =
                new LogBody.State(false, hard, baseIndex, baseTerm, index.last(), metadata);
        if (!known.equals(state)) {
            throw Fuse.corrupt(file, offset, state.toString(), known.toString());
        }
    }

    private void append(long offset, ByteBuffer body) {
        int start = body.position() - 4;
        int count = body.getInt();
        hard = LogBody.getHardState(body);
        long first = body.getLong();
        if (count > 0) {
            if (first <= baseIndex || first > index.last() + 1) {
                throw Fuse.corrupt(
                        file,
                        offset,
                        "appended entries that start at index " + first,
                        "an index in [" + (baseIndex + 1) + ", " + (index.last() + 1) + "]");
            }
            if (first < index.first()) {
                index.restart(first);
            } else {
                index.truncateFrom(first);
            }
        }
        for (int i = 0; i < count; i++) {
            long at = offset + body.position() - start;
            LogRecord entry =
                    body.remaining() < LogBody.RECORD_BYTES
                            ? null
                            : LogBody.getRecord(body, first + i, salt);
            if (entry == null) {
                throw Fuse.corrupt(
                        file, at, "a record with a wrong checksum", "entry " + (first + i));
            }
            index.add(entry, segment, at);
        }
    }

    private void compact(long offset, ByteBuffer body) {
        body.getInt();
        long newBase = body.getLong();
        if (newBase < baseIndex || newBase > index.last()) {
            throw Fuse.corrupt(
                    file,
                    offset,
                    "compaction to index " + newBase,
                    "an index in [" + baseIndex + ", " + index.last() + "]");
        }
        baseIndex = newBase;
        baseTerm = body.getLong();
        index.dropThrough(baseIndex);
    }

    /** Ends a replay that may lack a compaction: the log starts at the first replayed entry. */
    void finishEarly() {
        if (baseIndex != index.first() - 1) {
            baseIndex = index.first() - 1;
            baseTerm = 0;
        }
    }

    /**
     * Checks that no entries are missing. Called after all segments have been replayed.
     *
     * @param previous the segment that would precede the first replayed one
     */
    void finish(Path previous) {
        if (baseIndex < 0 || index.first() <= baseIndex) {
            throw Fuse.corrupt(
                    file,
                    0,
                    "a log that is compacted to index " + baseIndex,
                    "an index in [0, " + index.last() + "]");
        }
        if (index.first() > baseIndex + 1) {
            throw Fuse.corrupt(
                    previous,
                    0,
                    "that the segment file is missing, so that the log starts at index "
                            + index.first(),
                    "entry " + (baseIndex + 1));
        }
    }
}
