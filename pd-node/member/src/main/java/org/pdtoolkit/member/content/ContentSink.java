package org.pdtoolkit.member.content;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;

/**
 * Receives all data of a storage, for example during an export. The calls come in this order:
 * {@link #log} once, each {@link #entry}, {@link #state} once, each {@link #pair} by space and key,
 * an optional {@link #snapshot} with its {@link #snapshotBytes}, each {@link #region} by id, and
 * {@link #end}. Not thread-safe.
 */
public interface ContentSink {
    /**
     * The header of a Raft log: all of its state except the entries.
     *
     * @param metadata the member identity, empty in a new log
     * @param regions whether region records follow later in the stream
     */
    record LogHead(
            Optional<Bytes> metadata,
            HardState hard,
            long baseIndex,
            long baseTerm,
            boolean regions) {
        /** Creates the log state for a stream that contains no region records. */
        public LogHead(Optional<Bytes> metadata, HardState hard, long baseIndex, long baseTerm) {
            this(metadata, hard, baseIndex, baseTerm, false);
        }
    }

    void log(LogHead head) throws IOException;

    /**
     * Receives the next log entry. The first entry has the index after {@link LogHead#baseIndex}.
     */
    void entry(LogRecord entry) throws IOException;

    void state(AppliedState applied) throws IOException;

    void pair(Space space, Pair pair) throws IOException;

    /** Receives the index and term of the latest snapshot. Older snapshots are left out. */
    void snapshot(long index, long term) throws IOException;

    /** Receives the next {@code length} bytes of the snapshot. The caller reuses {@code piece}. */
    void snapshotBytes(byte[] piece, int length) throws IOException;

    /** Receives the next region, in ascending order of unsigned ids. */
    void region(long id, Bytes value) throws IOException;

    void end() throws IOException;

    /** Returns a sink that forwards every call to each of the given sinks in order. */
    static ContentSink all(ContentSink... sinks) {
        List<ContentSink> targets = List.of(sinks);
        return new ContentSink() {
            @Override
            public void log(LogHead head) throws IOException {
                for (ContentSink target : targets) {
                    target.log(head);
                }
            }

            @Override
            public void entry(LogRecord entry) throws IOException {
                for (ContentSink target : targets) {
                    target.entry(entry);
                }
            }

            @Override
            public void state(AppliedState applied) throws IOException {
                for (ContentSink target : targets) {
                    target.state(applied);
                }
            }

            @Override
            public void pair(Space space, Pair pair) throws IOException {
                for (ContentSink target : targets) {
                    target.pair(space, pair);
                }
            }

            @Override
            public void snapshot(long index, long term) throws IOException {
                for (ContentSink target : targets) {
                    target.snapshot(index, term);
                }
            }

            @Override
            public void snapshotBytes(byte[] piece, int length) throws IOException {
                for (ContentSink target : targets) {
                    target.snapshotBytes(piece, length);
                }
            }

            @Override
            public void region(long id, Bytes value) throws IOException {
                for (ContentSink target : targets) {
                    target.region(id, value);
                }
            }

            @Override
            public void end() throws IOException {
                for (ContentSink target : targets) {
                    target.end();
                }
            }
        };
    }
}
