package org.pdtoolkit.cluster.keyspace;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.keyspacepb.KeyspaceState;

/**
 * Creates and changes keyspaces. Each keyspace has a region label rule over its key ranges, so that
 * no region spans two keyspaces. {@link #create} may wait until regions are split at the
 * boundaries.
 *
 * <p>Thread-safe; no method blocks. An invalid request causes an {@link ApiException}, which is
 * either thrown or fails the returned future. Futures may also fail with {@code
 * PlacementException}.
 */
public final class Keyspaces {
    private static final long MILLIS_PER_SECOND = 1_000;

    private final PdScheduling cluster;
    private final KeyspaceDirectory directory;
    private final LongSupplier wallMillis;
    private final ScheduledExecutorService timer;

    /**
     * @param wallMillis supplies the Unix time
     * @param timer runs the short tasks that poll for region splits
     */
    public Keyspaces(
            PdScheduling cluster,
            KeyspaceDirectory directory,
            LongSupplier wallMillis,
            ScheduledExecutorService timer) {
        this.cluster = cluster;
        this.directory = directory;
        this.wallMillis = wallMillis;
        this.timer = timer;
    }

    /** Returns the directory for looking up keyspaces. */
    public KeyspaceDirectory directory() {
        return directory;
    }

    private long unixSeconds() {
        return wallMillis.getAsLong() / MILLIS_PER_SECOND;
    }

    /**
     * Creates a keyspace.
     *
     * @param wanted the keyspace id, or empty to allocate one
     */
    public CompletableFuture<KeyspaceMeta> create(
            OptionalLong wanted, String name, Map<String, String> settings) {
        KeyspaceRules.checkName(name);
        return cluster.change(state -> creation(wanted, name, settings))
                .thenCompose(created ->
                        created.awaitsSplit()
                                ? enabledWhenSplit(created.keyspace())
                                : CompletableFuture.completedFuture(created.keyspace()));
    }

    private record Created(KeyspaceMeta keyspace, boolean awaitsSplit) {}

    /**
     * Returns the change that creates a keyspace. If a keyspace with this id and name exists but
     * its metadata or name index entry cannot be parsed, the change repairs that entry instead.
     */
    private Change<Created> creation(OptionalLong wanted, String name, Map<String, String> config) {
        Records records = cluster.records();
        long id = wanted.orElseGet(() -> nextId(records));
        String path = KeyPath.keyspaceMetaPath(id);
        Optional<Bytes> record = Optional.ofNullable(records.get(path));
        Optional<KeyspaceMeta> existing =
                record.flatMap(value -> KeyspaceDirectory.readable(path, value));
        Bytes index = Bytes.utf8(Long.toString(id));
        boolean indexed = index.equals(records.get(KeyPath.KEYSPACE_IDS + name));
        Change.Writes writes = new Change.Writes();
        if (!indexed && existing.filter(found -> found.getName().equals(name)).isPresent()) {
            return writes.put(KeyPath.KEYSPACE_IDS + name, index)
                    .returning(new Created(existing.get(), false));
        }
        if (existing.isPresent() || (!indexed && directory.named(name).isPresent())) {
            throw new ApiException(DataErrors.KEYSPACE_EXISTS);
        }
        KeyspaceRules.checkId(id);
        if (wanted.isEmpty()) {
            writes.put(KeyPath.KEYSPACE_ALLOC_ID, Bytes.ofLong(id));
        }
        // Wait for the region split only if the keyspace is new. A split timeout removes the
        // keyspace, which must not happen to an existing keyspace whose metadata is being repaired.
        boolean waits = !indexed && record.isEmpty() && KeyspaceSettings.of(records).waits();
        KeyspaceState state = waits ? KeyspaceState.DISABLED : KeyspaceState.ENABLED;
        KeyspaceMeta keyspace =
                KeyspaceRecords.create(
                        KeyspaceRules.created(id, name, state, config, unixSeconds()),
                        records,
                        writes);
        return writes.returning(new Created(keyspace, waits));
    }

    /**
     * Returns the next unused id. After a recovery, skips the ids whose key range has been split:
     * the stores may hold the data of a keyspace that another recovered cluster created.
     */
    private long nextId(Records records) {
        long id = KeyspaceRecords.nextId(records);
        while (records.get(KeyPath.RECOVERED) != null
                && id <= KeyspaceDirectory.ID_MAX
                && (records.get(KeyPath.keyspaceMetaPath(id)) != null
                        || KeyspaceBounds.showsUse(cluster.regions(), id))) {
            id++;
        }
        return id;
    }

    private CompletableFuture<KeyspaceMeta> enabledWhenSplit(KeyspaceMeta keyspace) {
        KeyspaceSettings rules = KeyspaceSettings.of(cluster.records());

        long id = keyspace.getId();
        CompletableFuture<Boolean> split = new CompletableFuture<>();
        pollSplit(id, rules, rules.timeoutMillis(), split);
        return split.thenCompose(done -> done ? enable(keyspace) : removeAfterTimeout(keyspace));
    }

    /** Enables a new keyspace, unless an administrator has changed its state during the wait. */
    private CompletableFuture<KeyspaceMeta> enable(KeyspaceMeta created) {
        return write(
                () -> directory.get(created.getId()),
                found ->
                        found.getState() == KeyspaceState.DISABLED
                                ? KeyspaceRules.withState(
                                        found, KeyspaceState.ENABLED_VALUE, created.getCreatedAt())
                                : found);
    }

    /**
     * Completes {@code split} with true once the keyspace has its own regions, or false on timeout.
     *
     * @param leftMillis the timeout minus the poll intervals so far
     */
    private void pollSplit(
            long id, KeyspaceSettings rules, long leftMillis, CompletableFuture<Boolean> split) {
        try {
            boolean done = KeyspaceBounds.isSplit(cluster.regions(), id);
            if (done || leftMillis <= 0) {
                split.complete(done);
            } else {
                Future<?> unused =
                        timer.schedule(
                                () ->
                                        pollSplit(
                                                id,
                                                rules,
                                                leftMillis - rules.intervalMillis(),
                                                split),
                                rules.intervalMillis(),
                                TimeUnit.MILLISECONDS);
            }
        } catch (RejectedExecutionException stopping) {
            split.completeExceptionally(new KvException(KvError.STOPPED));
        } catch (RuntimeException e) {
            split.completeExceptionally(e);
        }
    }

    private CompletableFuture<KeyspaceMeta> removeAfterTimeout(KeyspaceMeta keyspace) {
        long id = keyspace.getId();
        return cluster.change(state -> {
            KeyspaceMeta now = directory.get(id).orElse(keyspace);
            if (now.getState() != KeyspaceState.DISABLED) {
                // Do not remove the keyspace after the split timeout: an administrator
                // changed its state during the wait, so it may already have data and GC
                // barriers.
                return Change.none(now);
            }
            Change.Writes writes = new Change.Writes();
            MetaServiceGroups.of(cluster.records()).updateCounts(now, null, writes);
            return writes.delete(KeyPath.keyspaceMetaPath(id))
                    .delete(KeyPath.KEYSPACE_IDS + keyspace.getName())
                    .delete(KeyspaceBounds.rulePath(id))
                    .<KeyspaceMeta>then(written -> {
                        throw new ApiException(DataErrors.KEYSPACE_SPLIT_TIMEOUT);
                    });
        });
    }

    /**
     * Changes the state of a keyspace.
     *
     * @param to the protobuf enum number of the new {@link KeyspaceState}
     */
    public CompletableFuture<KeyspaceMeta> updateState(long id, int to) {
        if (id == KeyspaceRules.DEFAULT_ID) {
            throw new ApiException(DataErrors.KEYSPACE_DEFAULT_FIXED);
        }
        return update(
                () -> directory.get(id),
                found -> KeyspaceRules.withState(found, to, unixSeconds()));
    }

    public CompletableFuture<KeyspaceMeta> updateState(String name, KeyspaceState to) {
        if (name.equals(KeyspaceRules.DEFAULT_NAME)) {
            throw new ApiException(DataErrors.KEYSPACE_DEFAULT_FIXED);
        }
        return update(
                () -> directory.named(name),
                found -> KeyspaceRules.withState(found, to.getNumber(), unixSeconds()));
    }

    /**
     * Changes the config of a keyspace.
     *
     * @param changes the new values by key; an empty value removes the key
     * @param expected the required current values; an empty value requires the key to be absent
     */
    public CompletableFuture<KeyspaceMeta> updateConfig(
            String name,
            Map<String, Optional<String>> changes,
            Map<String, Optional<String>> expected) {
        KeyspaceRules.checkMutable(changes);
        return update(
                () -> directory.named(name),
                found -> KeyspaceRules.withConfig(found, changes, expected));
    }

    /**
     * Applies {@code rule} to a keyspace. Writes the record even if it is unchanged, so that
     * watchers see every request.
     */
    private CompletableFuture<KeyspaceMeta> update(
            Supplier<Optional<KeyspaceMeta>> find, UnaryOperator<KeyspaceMeta> rule) {
        if (find.get().isEmpty()) {
            // Look up the keyspace before submitting the change, so that the client gets "keyspace
            // not found" even if the cluster is not bootstrapped.
            throw new ApiException(DataErrors.KEYSPACE_NOT_FOUND);
        }
        return write(find, rule);
    }

    private CompletableFuture<KeyspaceMeta> write(
            Supplier<Optional<KeyspaceMeta>> find, UnaryOperator<KeyspaceMeta> rule) {
        return cluster.change(state -> {
            KeyspaceMeta before =
                    find.get().orElseThrow(() -> new ApiException(DataErrors.KEYSPACE_NOT_FOUND));
            KeyspaceMeta after = MetaServiceGroups.withoutAddresses(rule.apply(before));
            Change.Writes writes = new Change.Writes();
            MetaServiceGroups groups = MetaServiceGroups.of(cluster.records());
            groups.updateCounts(before, after, writes);
            return writes.put(
                            KeyPath.keyspaceMetaPath(after.getId()),
                            Bytes.wrap(after.toByteArray()))
                    .returning(groups.withAddresses(after));
        });
    }

    /** Returns all meta-service groups, sorted by id. */
    public List<MetaServiceGroups.Group> metaServiceGroups() {
        return MetaServiceGroups.of(cluster.records()).all();
    }

    /**
     * Adds, updates or removes meta-service groups atomically.
     *
     * @param changes the addresses by group id; an empty value removes the group
     */
    public CompletableFuture<Void> updateMetaServiceGroups(Map<String, Optional<String>> changes) {
        return cluster.change(
                state -> MetaServiceGroups.of(cluster.records()).change(changes).returning(null));
    }

    /** Updates the status of a meta-service group. A null argument keeps the current value. */
    public CompletableFuture<Void> updateMetaServiceGroupStatus(
            String id, Integer keyspaceCount, Boolean enabled) {
        return cluster.change(state ->
                MetaServiceGroups.of(cluster.records())
                        .status(id, keyspaceCount, enabled)
                        .returning(null));
    }
}
