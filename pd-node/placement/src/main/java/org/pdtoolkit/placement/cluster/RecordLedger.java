package org.pdtoolkit.placement.cluster;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.election.OwnedKv;
import org.pdtoolkit.placement.election.Term;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;

/**
 * Keeps the records of the cluster during one term: loads them, writes them one change after the
 * other, and lets scheduling follow. Memory shows what is durable and nothing else.
 *
 * <p>When the outcome of a write is unknown, everything is read again before the next change looks
 * at it.
 *
 * <p>Thread: the owner of the cluster.
 */
final class RecordLedger {
    static final int WAITING_MAX = 10_000;

    /** Half of what a transaction may hold: the other half is for its groups. */
    private static final int GROUPED_MIN = 64;

    private final OwnedKv kv;
    private final KeyPath keys;
    private final Term term;
    private final List<RecordReader> readers;
    private final Scheduling scheduling;
    private final Consumer<Records> publish;
    private final Deque<Waiting<?>> waiting = new ArrayDeque<>();

    private Records records = Records.NONE;
    private boolean closed;

    /** A write or a read is under way. */
    private boolean busy;

    /** The outcome of a write is unknown. */
    private boolean doubtful;

    private record Waiting<T>(
            Function<Scheduling, Change<T>> decision, CompletableFuture<T> answer) {}

    RecordLedger(
            OwnedKv kv,
            KeyPath keys,
            Term term,
            List<RecordReader> readers,
            Scheduling scheduling,
            Consumer<Records> publish) {
        this.kv = kv;
        this.keys = keys;
        this.term = term;
        this.readers = readers;
        this.scheduling = scheduling;
        this.publish = publish;
    }

    /**
     * Reads all records at the beginning of the term, when all that was written before is applied
     * here; {@code done} gets null, or why that failed.
     */
    void load(Consumer<String> done) {
        read(Op.Range::asSerializable, done);
    }

    private void read(UnaryOperator<Op.Range> how, Consumer<String> done) {
        busy = true;
        List<Op> reads = new ArrayList<>();
        for (RecordReader reader : readers) {
            for (String path : reader.paths()) {
                Bytes key = keys.of(path);
                KeyRange range = prefix(path) ? KeyRange.prefix(key) : KeyRange.single(key);
                reads.add(how.apply(Op.Range.of(range)));
            }
        }
        kv.txn(
                List.of(),
                reads,
                List.of(),
                (result, error) -> {
                    if (closed) {
                        return;
                    }
                    busy = false;
                    String failure = error == null ? loaded(result) : error.getMessage();
                    if (failure == null) {
                        complete(done);
                    } else {
                        done.accept(failure);
                    }
                });
    }

    /** Writes what every cluster has, where it is missing. */
    private void complete(Consumer<String> done) {
        Map<String, Optional<Bytes>> missing = new TreeMap<>();
        for (RecordReader reader : readers) {
            reader.missing(records).forEach((path, value) -> missing.put(path, Optional.of(value)));
        }
        if (missing.isEmpty()) {
            done.accept(null);
            return;
        }
        busy = true;
        kv.txn(
                term.guard(),
                writes(missing),
                List.of(),
                (result, error) -> {
                    if (closed) {
                        return;
                    }
                    busy = false;
                    if (error != null) {
                        done.accept(error.getMessage());
                    } else if (!result.succeeded()) {
                        done.accept("another member leads");
                    } else {
                        follow(missing.keySet(), records.with(missing));
                        done.accept(null);
                    }
                });
    }

    private String loaded(OpResult.Txn result) {
        Map<String, Bytes> found = new HashMap<>();
        for (OpResult response : result.responses()) {
            for (KeyValue pair : ((OpResult.Range) response).pairs()) {
                found.put(keys.path(pair.key()), pair.value());
            }
        }
        Records now = Records.of(found);
        Set<String> changed = new TreeSet<>(now.paths());
        changed.addAll(records.paths());
        changed.removeIf(path -> Objects.equals(records.get(path), now.get(path)));
        try {
            follow(changed, now);
            return null;
        } catch (IllegalArgumentException e) {
            return e.getMessage();
        }
    }

    private void follow(Set<String> changed, Records now) {
        records = now;
        publish.accept(now);
        changed.forEach(scheduling.cluster().failures()::corrected);
        for (RecordReader reader : readers) {
            Set<String> its = new TreeSet<>(changed);
            its.removeIf(path -> reader.paths().stream().noneMatch(own -> matches(own, path)));
            if (!its.isEmpty()) {
                reader.read(its, now, scheduling);
            }
        }
    }

    private static boolean prefix(String path) {
        return path.endsWith("/");
    }

    private static boolean matches(String own, String path) {
        return prefix(own) ? path.startsWith(own) : path.equals(own);
    }

    <T> void change(Function<Scheduling, Change<T>> decision, CompletableFuture<T> answer) {
        if (waiting.size() >= WAITING_MAX) {
            answer.completeExceptionally(
                    new PlacementException(PlacementError.STORE, "too many changes wait"));
            return;
        }
        waiting.add(new Waiting<>(decision, answer));
        next();
    }

    private void next() {
        while (!busy && !doubtful && !closed && !waiting.isEmpty()) {
            decide(waiting.poll());
        }
    }

    private <T> void decide(Waiting<T> next) {
        Change<T> change;
        try {
            change = next.decision().apply(scheduling);
        } catch (RuntimeException e) {
            next.answer().completeExceptionally(e);
            return;
        }
        if (change.writes().isEmpty()) {
            finish(change, next.answer());
            return;
        }
        busy = true;
        kv.txn(
                term.guard(),
                writes(change.writes()),
                List.of(),
                (result, error) -> {
                    busy = false;
                    if (error != null) {
                        doubtful = true;
                        next.answer().completeExceptionally(unknown(error));
                    } else if (!result.succeeded()) {
                        // Another member leads; this term is about to hear of it.
                        next.answer().completeExceptionally(steppedDown());
                    } else {
                        finish(change, next.answer());
                    }
                    next();
                });
    }

    private List<Op> writes(Map<String, Optional<Bytes>> byPath) {
        List<Op> ops = new ArrayList<>(byPath.size());
        byPath.forEach(
                (path, value) -> {
                    Bytes key = keys.of(path);
                    ops.add(value.isPresent() ? Op.Put.of(key, value.get()) : Op.Delete.of(key));
                });
        return ops.size() <= GROUPED_MIN ? ops : grouped(ops);
    }

    /** The store limits how many operations stand side by side, so many go into inner ones. */
    private static List<Op> grouped(List<Op> ops) {
        List<Op> groups = new ArrayList<>();
        for (int from = 0; from < ops.size(); from += GROUPED_MIN) {
            int until = Math.min(from + GROUPED_MIN, ops.size());
            groups.add(Op.Txn.when(List.of(), ops.subList(from, until)));
        }
        return groups;
    }

    private <T> void finish(Change<T> change, CompletableFuture<T> answer) {
        try {
            if (!closed && !change.writes().isEmpty()) {
                follow(change.writes().keySet(), records.with(change.writes()));
            }
            answer.complete(change.answer().apply(scheduling));
        } catch (RuntimeException e) {
            answer.completeExceptionally(e);
        }
    }

    private static PlacementException unknown(KvException error) {
        return new PlacementException(
                PlacementError.STORE,
                "writing the cluster's records: " + error.getMessage(),
                error);
    }

    private static PlacementException steppedDown() {
        return new PlacementException(PlacementError.NOT_LEADER_ANYMORE, "stepped down meanwhile");
    }

    /** To be called often: settles an unknown outcome. */
    void tick() {
        if (doubtful && !busy) {
            read(
                    UnaryOperator.identity(),
                    failure -> {
                        doubtful = failure != null;
                        next();
                    });
        }
    }

    /** Ends with the term. */
    void close() {
        closed = true;
        List<Waiting<?>> left = List.copyOf(waiting);
        waiting.clear();
        left.forEach(change -> change.answer().completeExceptionally(steppedDown()));
    }
}
