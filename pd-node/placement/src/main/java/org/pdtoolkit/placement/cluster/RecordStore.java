package org.pdtoolkit.placement.cluster;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.election.LeaderTerm;
import org.pdtoolkit.placement.election.LeaderWriter;
import org.pdtoolkit.placement.election.OwnerThreadKv;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;

/**
 * Manages the persisted cluster metadata while this member is PD leader: loads it, persists changes
 * one at a time, and applies them to the scheduling state. Memory only ever reflects durable
 * writes.
 *
 * <p>After a write with an unknown outcome, all records are reloaded before the next change runs.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
final class RecordStore {
    static final int WAITING_MAX = 10_000;

    /**
     * Size limit of a transaction: the largest allowed metadata record, plus room for its key and
     * the transaction's compares.
     */
    static final int TRANSACTION_BYTES_MAX = RecordBatch.RECORD_BYTES_MAX + (64 << 10);

    private final OwnerThreadKv kv;
    private final KeyPath keys;
    private final RecordWriter writer;
    private final RecordReaders readers;
    private final Scheduling scheduling;
    private final Consumer<Records> publish;
    private final Deque<PendingChange<?>> waiting = new ArrayDeque<>();

    private Records records = Records.NONE;
    private boolean closed;

    /** Whether a read or write is in flight. */
    private boolean busy;

    /** Whether the outcome of the last write is unknown. */
    private boolean doubtful;

    /**
     * A queued change.
     *
     * @param checked whether its writes must pass the readers' validation and the quota
     */
    private record PendingChange<T>(
            Function<Scheduling, Change<T>> decision,
            CompletableFuture<T> answer,
            boolean checked) {}

    RecordStore(
            OwnerThreadKv kv,
            KeyPath keys,
            LeaderTerm term,
            List<RecordReader> readers,
            Scheduling scheduling,
            Consumer<Records> publish) {
        this.kv = kv;
        this.keys = keys;
        this.writer = new RecordWriter(kv, keys, term);
        this.readers = new RecordReaders(readers, scheduling);
        this.scheduling = scheduling;
        this.publish = publish;
    }

    /**
     * Loads all records when this member has just become PD leader and so has applied all earlier
     * writes. Calls {@code done} with null on success, or with the error message.
     */
    void load(Consumer<String> done) {
        read(failure -> {
            if (failure == null) {
                writeMissing(done);
            } else {
                done.accept(failure);
            }
        });
    }

    private void writeMissing(Consumer<String> done) {
        Map<String, Optional<Bytes>> missing = readers.missing(records);
        if (missing.isEmpty()) {
            done.accept(null);
            return;
        }
        CompletableFuture<Void> written = new CompletableFuture<>();
        waiting.add(
                new PendingChange<>(state -> new Change<>(missing, after -> null), written, false));
        kv.deliver(written, (any, error) -> done.accept(error == null ? null : error.getMessage()));
    }

    /**
     * Loads the metadata records, including any large change that is committed in the {@link
     * RecordWriter} journal but not yet applied. Calls {@code loaded} without waiting for the
     * journal replay; later changes wait for the replay.
     */
    private void read(Consumer<String> loaded) {
        busy = true;
        RecordWriter.Journal journal;
        try {
            journal = reload();
        } catch (CompletionException e) {
            loaded.accept(KvException.unwrapped(e).getMessage());
            proceed(false);
            return;
        }
        loaded.accept(null);
        writer.recover(journal, failure -> proceed(failure == null));
    }

    /** Returns the stored records, and neither applies nor writes any. */
    Records peek() {
        return stored(openJournal());
    }

    private RecordWriter.Journal openJournal() {
        return writer.open(e -> scheduling.cluster().failures().report("records", e));
    }

    private Records stored(RecordWriter.Journal journal) {
        Records now = Records.of(readers.load(kv.local(), keys));
        for (RecordWriter.Staged staged : journal.batches()) {
            now = now.with(staged.batch().writes());
        }
        return now;
    }

    private RecordWriter.Journal reload() {
        RecordWriter.Journal journal = openJournal();
        Records before = records;
        Records after = stored(journal);
        Set<String> changed = new HashSet<>(after.paths());
        changed.addAll(before.paths());
        changed.removeIf(path -> Objects.equals(before.get(path), after.get(path)));
        applyToMemory(changed, after);
        return journal;
    }

    private void applyToMemory(Set<String> changed, Records now) {
        records = now;
        publish.accept(now);
        readers.apply(changed, now);
    }

    <T> void change(Function<Scheduling, Change<T>> decision, CompletableFuture<T> answer) {
        if (waiting.size() >= WAITING_MAX) {
            answer.completeExceptionally(
                    new PlacementException(
                            PlacementError.STORE,
                            "too many metadata changes are queued; retry later"));
            return;
        }
        waiting.add(new PendingChange<>(decision, answer, true));
        next();
    }

    /**
     * Finishes a read or write and runs the next change.
     *
     * @param known whether memory is known to match the KV store
     */
    private void proceed(boolean known) {
        busy = false;
        doubtful = !known;
        next();
    }

    private void next() {
        while (!busy && !doubtful && !closed && !waiting.isEmpty()) {
            decide(waiting.poll());
        }
    }

    private <T> void decide(PendingChange<T> next) {
        Change<T> change;
        try {
            change = next.decision().apply(scheduling);
            if (next.checked()) {
                validate(change.writes());
                kv.requireSpace(writer.ops(change.writes()));
            }
        } catch (RuntimeException | StackOverflowError e) {
            next.answer().completeExceptionally(e);
            return;
        }
        if (change.writes().isEmpty()) {
            finish(change, next.answer());
            return;
        }
        busy = true;
        writer.write(
                change.writes(),
                failure -> {
                    if (failure == null) {
                        finish(change, next.answer());
                    } else {
                        next.answer().completeExceptionally(failure);
                    }
                    proceed(failure == null);
                });
    }

    /** Throws if a record is too large, or if its reader cannot parse it. */
    void validate(Map<String, Optional<Bytes>> writes) {
        for (Map.Entry<String, Optional<Bytes>> write : writes.entrySet()) {
            int size = RecordBatch.encodedSize(write);
            if (size > RecordBatch.RECORD_BYTES_MAX) {
                throw new PlacementException(
                        PlacementError.STORE,
                        ("a cluster metadata record of %d bytes exceeds the limit of %d"
                                        + " bytes; split it into smaller records")
                                .formatted(size, RecordBatch.RECORD_BYTES_MAX));
            }
        }
        readers.validate(writes);
    }

    private <T> void finish(Change<T> change, CompletableFuture<T> answer) {
        if (closed) {
            // The writes are stored, but the result would come from a state that lacks them.
            answer.completeExceptionally(LeaderWriter.steppedDown());
            return;
        }
        try {
            if (!change.writes().isEmpty()) {
                applyToMemory(change.writes().keySet(), records.with(change.writes()));
            }
            answer.complete(change.result().apply(scheduling));
        } catch (RuntimeException | StackOverflowError e) {
            answer.completeExceptionally(e);
        }
    }

    /** Reloads the records after a write with an unknown outcome. Must be called periodically. */
    void tick() {
        if (doubtful && !busy) {
            busy = true;
            writer.fence(fenced -> {
                if (fenced && !closed) {
                    read(failure -> {});
                } else {
                    proceed(false);
                }
            });
        }
    }

    /** Fails all queued changes. Called when this member steps down as PD leader. */
    void close() {
        closed = true;
        List<PendingChange<?>> left = List.copyOf(waiting);
        waiting.clear();
        left.forEach(change -> change.answer().completeExceptionally(LeaderWriter.steppedDown()));
    }
}
