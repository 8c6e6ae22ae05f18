package org.pdtoolkit.cluster.store;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.pdtoolkit.cluster.operator.MaintenanceDiagnosis;
import org.pdtoolkit.cluster.record.SerialQueue;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.MaintenanceTracker.Progress;
import org.pdtoolkit.schedule.outage.Cause;
import org.pdtoolkit.schedule.outage.ClusterSnapshot;
import org.pdtoolkit.schedule.outage.OutageVerdict;
import org.pdtoolkit.schedule.replication.DrState;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Begins, lists and ends the maintenance of stores.
 *
 * <p>The check of a begin scans all regions, so it runs on a snapshot, outside the "regions"
 * thread, while the cluster changes. A begin therefore checks, writes its records, and checks
 * again. The second check sees all other maintenance and every operator that started meanwhile, and
 * from the write on, scheduling keeps its result true. If it fails, the records are deleted. Begins
 * run one at a time, so that two conflicting ones do not both fail.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class MaintenanceRequests {
    private static final int WAITING_MAX = 64;

    /**
     * A request to begin or renew maintenance.
     *
     * @param millis the minimum time from now until the maintenance expires
     * @param accepted the causes that do not prevent the begin; all causes to force it
     * @param allowAsync whether dr-auto-sync may change to async if the stop would stall writes
     */
    public record Begin(
            List<Long> stores, long millis, String who, List<Cause> accepted, boolean allowAsync) {
        public Begin(List<Long> stores, long millis, String who, List<Cause> accepted) {
            this(stores, millis, who, accepted, false);
        }

        public Begin {
            stores = stores.stream().distinct().sorted(Long::compareUnsigned).toList();
            accepted = List.copyOf(accepted);
        }
    }

    /**
     * A store in maintenance.
     *
     * @param lastHeartbeatMillis the Unix time of the last heartbeat to this PD leader, or 0
     */
    public record Status(
            StoreInfo store,
            Maintenance maintenance,
            long leftMillis,
            long lastHeartbeatMillis,
            Progress progress) {}

    /**
     * The result of a begin.
     *
     * @param refusal the verdict that prevented the begin, or null if the stores are in maintenance
     * @param renewed the stores that were already in maintenance
     */
    public record Outcome(
            OutageVerdict refusal, List<Status> stores, List<Long> renewed, List<String> warnings) {
        private static Outcome refused(OutageVerdict verdict) {
            return new Outcome(verdict, List.of(), List.of(), List.of());
        }
    }

    private final PdScheduling cluster;
    private final Executor scans;
    private final SerialQueue begins = new SerialQueue(WAITING_MAX);

    /** Creates the service. {@code scans} runs the checks, which visit every region. */
    public MaintenanceRequests(PdScheduling cluster, Executor scans) {
        this.cluster = cluster;
        this.scans = scans;
    }

    /** Returns the stores that are in maintenance, by id. */
    public CompletableFuture<List<Status>> list() {
        return cluster.query(state -> statuses(state, state.cluster().stores().inMaintenance()));
    }

    private static List<Status> statuses(Scheduling state, Collection<Long> ids) {
        Cluster now = state.cluster();
        List<Status> found = new ArrayList<>();
        state.maintenance()
                .progress(ids)
                .forEach((id, progress) -> {
                    Store store = now.stores().get(id);
                    long left = store.maintenance().expiresMillis() - now.unixMillis();
                    long heard =
                            store.hasHeartbeatInTerm()
                                    ? now.unixMillis() - now.now() + store.lastHeartbeat()
                                    : 0;
                    found.add(
                            new Status(
                                    store.info(),
                                    store.maintenance(),
                                    Math.max(0, left),
                                    heard,
                                    progress));
                });
        return found;
    }

    /**
     * Begins or renews the maintenance of all the stores, or of none. Fails with an {@link
     * ApiException} if a store is unknown, a tombstone, or in a maintenance that the caller may not
     * renew ({@link Maintenance#mayRenew}).
     */
    public CompletableFuture<Outcome> begin(Begin request) {
        return begins.submit(() ->
                check(request)
                        .thenCompose(verdict ->
                                permits(request, verdict)
                                        ? record(request, verdict)
                                        : CompletableFuture.completedFuture(
                                                Outcome.refused(verdict))));
    }

    /** Returns the verdict, or null if the request only renews stores that have already stopped. */
    private CompletableFuture<OutageVerdict> check(Begin request) {
        return cluster.query(state -> snapshot(state, request))
                .thenApplyAsync(
                        snapshot -> snapshot == null ? null : snapshot.okToStop(request.stores()),
                        scans);
    }

    private static ClusterSnapshot snapshot(Scheduling state, Begin request) {
        Cluster now = state.cluster();
        boolean stopped = true;
        for (long id : request.stores()) {
            Store store = existing(now, id);
            stopped &= store.inMaintenance() && store.silent(now.now());
        }
        return stopped
                ? null
                : new ClusterSnapshot(now, state.operators(), state.maintenance(), List.of());
    }

    private static Store existing(Cluster now, long id) {
        Store store = now.stores().get(id);
        if (store == null || store.removed()) {
            throw new ApiException(
                    store == null ? RequestErrors.STORE_NOT_THERE : RequestErrors.STORE_GONE,
                    Long.toUnsignedString(id));
        }
        return store;
    }

    private static boolean permits(Begin request, OutageVerdict verdict) {
        if (verdict == null) {
            return true;
        }
        OutageVerdict remaining = request.allowAsync() ? onceAsync(verdict) : verdict;
        return remaining.problems().stream()
                .allMatch(problem -> request.accepted().stream().anyMatch(problem::is));
    }

    private static OutageVerdict onceAsync(OutageVerdict verdict) {
        return verdict.allowingAsync().accepting(Cause.DR_SWITCHING);
    }

    private CompletableFuture<Outcome> record(Begin request, OutageVerdict verdict) {
        return cluster.change(state -> write(state.cluster(), request, verdict))
                .thenCompose(outcome -> confirm(request, outcome));
    }

    private static Change<Outcome> write(Cluster now, Begin request, OutageVerdict verdict) {
        Change.Writes writes = new Change.Writes();
        List<Long> renewed = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        long expires = now.unixMillis() + request.millis();
        // A stop that is safe only because the state is async must keep it so.
        boolean holdsAsync =
                verdict != null
                        && verdict.needsAsync()
                        && (request.allowAsync() || verdict.drState().equals(DrState.ASYNC.text()));
        if (holdsAsync) {
            notes.add(now.replication().asyncRisk());
        }
        for (long id : request.stores()) {
            Store store = existing(now, id);
            Maintenance old = store.maintenance();
            Maintenance next =
                    new Maintenance(
                            now.unixMillis(), expires, request.who(), store.info().startSeconds());
            if (old != null) {
                if (!Maintenance.mayRenew(request.who(), old.who())) {
                    throw new ApiException(
                            RequestErrors.MAINTENANCE_OWNED, Long.toUnsignedString(id), old.who());
                }
                if (!old.who().equals(request.who())) {
                    notes.add(
                            "the maintenance of store %s was begun by %s"
                                    .formatted(Long.toUnsignedString(id), old.who()));
                }
                renewed.add(id);
                next = old.extendedTo(expires);
            }
            writes.put(
                    KeyPath.storeMaintenancePath(id),
                    MaintenanceRecords.encode(holdsAsync ? next.holdingAsync() : next));
        }
        return writes.then(after ->
                new Outcome(
                        null,
                        statuses(after, request.stores()),
                        renewed,
                        warnings(after, holdsAsync ? onceAsync(verdict) : verdict, notes)));
    }

    private static List<String> warnings(
            Scheduling state, OutageVerdict verdict, List<String> notes) {
        List<String> warnings = new ArrayList<>(notes);
        if (verdict != null) {
            verdict.problems().forEach(problem -> warnings.add(problem.message()));
            warnings.addAll(verdict.warnings());
        }
        warnings.addAll(new MaintenanceDiagnosis(state).warnings());
        return warnings;
    }

    /** Checks again now that the records apply, and deletes the new ones if the check fails. */
    private CompletableFuture<Outcome> confirm(Begin request, Outcome written) {
        List<Long> begun = new ArrayList<>(request.stores());
        begun.removeAll(written.renewed());
        if (begun.isEmpty()) {
            return CompletableFuture.completedFuture(written);
        }
        // A hole that the first check did not see comes from a split. The missing part has the same
        // peers as the part that has reported.
        return check(request)
                .thenCompose(verdict ->
                        verdict == null || permits(request, verdict.accepting(Cause.KEY_RANGE_HOLE))
                                ? CompletableFuture.completedFuture(written)
                                : end(begun, List.of(request.who()))
                                        .thenApply(ended -> Outcome.refused(verdict)));
    }

    /**
     * Ends the maintenance of the stores at once, whether or not they are back, and returns those
     * that had a record. Fails with an {@link ApiException} if a store is unknown.
     *
     * @param owners the maintenance of any other owner stays; empty to end every owner's
     */
    public CompletableFuture<List<Long>> end(List<Long> stores, List<String> owners) {
        return cluster.change(state -> {
            Change.Writes writes = new Change.Writes();
            List<Long> ended = new ArrayList<>();
            for (long id : stores.stream().distinct().toList()) {
                String path = KeyPath.storeMaintenancePath(id);
                Store store = state.cluster().stores().get(id);
                if (cluster.records().get(path) != null && owns(owners, store)) {
                    writes.delete(path);
                    ended.add(id);
                } else if (store == null) {
                    throw new ApiException(
                            RequestErrors.STORE_NOT_THERE, Long.toUnsignedString(id));
                }
            }
            return writes.returning(ended);
        });
    }

    private static boolean owns(List<String> owners, Store store) {
        return owners.isEmpty()
                || store == null
                || !store.inMaintenance()
                || owners.contains(store.maintenance().who());
    }
}
