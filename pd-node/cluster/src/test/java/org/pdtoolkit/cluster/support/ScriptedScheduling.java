package org.pdtoolkit.cluster.support;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.assembly.ClusterReaders;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.cluster.RecordReaders;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;

/**
 * A fake {@link PdScheduling} without threads or a KV store. Submitted functions run immediately on
 * the calling thread, and their writes take effect immediately.
 */
public final class ScriptedScheduling implements PdScheduling {
    private final AtomicLong ids = new AtomicLong(1_000);
    private final RecordReaders readers;
    private Records records = Records.NONE;

    public final Scheduling scheduling =
            new Scheduling(new Cluster(ids::incrementAndGet, new SplittableRandom(1)));

    /** The number of submitted changes that wrote at least one key. */
    public int written;

    /** Total size of the values that were written. */
    public long writtenBytes;

    /** Runs the changes; a test may queue them instead. */
    public Executor changes = Runnable::run;

    /** Receives the result of each region heartbeat. */
    public Consumer<RegionChange> listener = change -> {};

    /** If set, every query and change fails with this exception, as on a former leader. */
    public volatile RuntimeException failure;

    public ScriptedScheduling(RecordReader... readers) {
        this.readers = new RecordReaders(List.of(readers), scheduling);
    }

    /** Creates a cluster with all the readers that the server has. */
    public ScriptedScheduling(ClusterReaders readers) {
        this.readers = new RecordReaders(readers.all(), scheduling);
    }

    /** Adds a stored key and value without validation, as if they had been persisted earlier. */
    public ScriptedScheduling with(String path, Bytes value) {
        store(new Change.Writes().put(path, value).returning(true));
        return this;
    }

    @Override
    public synchronized <T> CompletableFuture<T> query(Function<Scheduling, T> question) {
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        try {
            return CompletableFuture.completedFuture(question.apply(scheduling));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public synchronized <T> CompletableFuture<T> change(Function<Scheduling, Change<T>> decision) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        changes.execute(() -> {
            CompletableFuture<T> unused =
                    query(state -> write(decision.apply(state)))
                            .whenComplete((result, error) -> {
                                if (error == null) {
                                    answer.complete(result);
                                } else {
                                    answer.completeExceptionally(error);
                                }
                            });
        });
        return answer;
    }

    @Override
    public void validate(Map<String, Optional<Bytes>> writes) {
        readers.validate(writes);
    }

    private <T> T write(Change<T> change) {
        validate(change.writes());
        return store(change);
    }

    private <T> T store(Change<T> change) {
        written += change.writes().isEmpty() ? 0 : 1;
        change.writes().values().forEach(value -> writtenBytes += value.map(Bytes::size).orElse(0));
        records = records.with(change.writes());
        readers.apply(change.writes().keySet(), records);
        return change.result().apply(scheduling);
    }

    @Override
    public synchronized Records records() {
        return records;
    }

    @Override
    public synchronized RegionReader regions() {
        return scheduling.cluster().regions().snapshot();
    }

    @Override
    public void whenQueueHasCapacity(Runnable next) {
        next.run();
    }

    @Override
    public synchronized void submitHeartbeat(Region region) {
        listener.accept(scheduling.regionHeartbeat(region));
    }
}
