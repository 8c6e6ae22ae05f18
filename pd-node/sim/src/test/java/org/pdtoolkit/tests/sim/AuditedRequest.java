package org.pdtoolkit.tests.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.keyspace.Keyspaces;
import org.pdtoolkit.cluster.record.InvalidSettingException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.schedule.rule.RuleRefused;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.RequestErrors;

/**
 * The view of a server through which one request runs. Records what the request changes, in storage
 * or in memory, so that a refusal can be checked while other requests and scheduling continue.
 */
final class AuditedRequest implements PdScheduling, PdKv {
    final ServerProcess server;

    /** A description of the request's first change, or null if it has changed nothing. */
    private String changed;

    AuditedRequest(ServerProcess server) {
        this.server = server;
    }

    /** Returns whether the failure says that the request was invalid or not allowed. */
    static boolean isRefusal(Throwable failure) {
        if (failure instanceof ApiException refused) {
            // These two errors report work that was done in part.
            return refused.row() != RequestErrors.TOMBSTONES_LEFT
                    && refused.row() != DataErrors.KEYSPACE_SPLIT_TIMEOUT;
        }
        return failure instanceof InvalidSettingException
                || failure instanceof RuleRefused
                || failure instanceof OperatorRefused
                || failure instanceof SchedulerRequestException;
    }

    Keyspaces keyspaces() {
        return new Keyspaces(
                this, new KeyspaceDirectory(this::records), server::wallMillis, server.timer());
    }

    String changed() {
        return changed;
    }

    private void onChange(String description) {
        changed = changed == null ? description : changed;
    }

    private <T> T audit(Scheduling state, Function<Scheduling, T> function) {
        List<Object> before = memory(state);
        try {
            return function.apply(state);
        } finally {
            List<Object> after = memory(state);
            if (!after.equals(before)) {
                after.removeAll(before);
                onChange("the leader's memory: " + after);
            }
        }
    }

    private static List<Object> memory(Scheduling state) {
        List<Object> parts = new ArrayList<>();
        parts.add(state.cluster().settings());
        parts.add(state.cluster().rules());
        parts.add(state.recovery().events().size());
        parts.add(state.cluster().halted());
        parts.addAll(state.operators().running());
        parts.add(state.schedulers().list());
        for (String name : state.schedulers().names()) {
            parts.add(name + state.schedulers().get(name).apiConfig());
        }
        for (Store store : state.cluster().stores().all()) {
            parts.add(List.of(store.info(), store.leaderInPaused(), store.leaderOutPaused()));
        }
        return parts;
    }

    @Override
    public <T> CompletableFuture<T> query(Function<Scheduling, T> question) {
        return server.cluster.query(state -> audit(state, question));
    }

    @Override
    public <T> CompletableFuture<T> change(Function<Scheduling, Change<T>> decision) {
        return server.cluster.change(state -> {
            Change<T> change = audit(state, decision);
            return new Change<>(
                    change.writes(),
                    written -> {
                        if (!change.writes().isEmpty()) {
                            onChange("the records " + change.writes().keySet());
                        }
                        return audit(written, change.result());
                    });
        });
    }

    @Override
    public CompletableFuture<OpResult.Txn> write(Op.Txn txn) {
        return server.driver
                .write(txn)
                .thenApply(result -> {
                    if (result.succeeded()) {
                        onChange("the store at revision " + result.revision());
                    }
                    return result;
                });
    }

    @Override
    public CompletableFuture<OpResult.Range> read(Op.Range range) {
        return server.driver.read(range);
    }

    @Override
    public Bytes key(String path) {
        return server.driver.key(path);
    }

    @Override
    public void validate(Map<String, Optional<Bytes>> writes) {
        server.cluster.validate(writes);
    }

    @Override
    public Records records() {
        return server.cluster.records();
    }

    @Override
    public RegionReader regions() {
        return server.cluster.regions();
    }

    @Override
    public void submitHeartbeat(Region region) {
        server.cluster.submitHeartbeat(region);
    }

    @Override
    public void whenQueueHasCapacity(Runnable next) {
        server.cluster.whenQueueHasCapacity(next);
    }
}
