package org.pdtoolkit.cluster.dryrun;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.assembly.ClusterReaders;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.cluster.RecordReaders;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.PeerIds;
import org.pdtoolkit.schedule.forecast.ClusterStatus;

/**
 * The stores, settings and rules as they would be after the earlier requests of a dry run. Later
 * requests are validated against this state. It has no regions.
 *
 * <p>Thread-safe. Functions run on the calling thread.
 */
final class AssumedState {
    private final Scheduling state =
            new Scheduling(new Cluster(() -> PeerIds.NONE, new SplittableRandom(0)));
    private final RecordReaders readers;
    private Records records;

    AssumedState(Records stored, ClusterStatus status) {
        List<RecordReader> placement =
                new ClusterReaders(System::currentTimeMillis)
                        .all().stream()
                                .filter(one ->
                                        RegionForecast.PLACEMENT_PATHS.containsAll(one.paths()))
                                .toList();
        readers = new RecordReaders(placement, state);
        records = stored;
        readers.apply(stored.paths(), stored);
        // The last store that accepts leaders must not be deleted.
        state.cluster()
                .stores()
                .all()
                .forEach(store -> store.evictedAsSlow(status.store(store.id()).evicted()));
    }

    synchronized Records records() {
        return records;
    }

    synchronized void validate(Map<String, Optional<Bytes>> writes) {
        readers.validate(writes);
    }

    synchronized void apply(Map<String, Optional<Bytes>> writes) {
        records = records.with(writes);
        readers.apply(writes.keySet(), records);
    }

    synchronized <T> CompletableFuture<T> query(Function<Scheduling, T> question) {
        return CompletableFuture.completedFuture(state).thenApply(question);
    }
}
