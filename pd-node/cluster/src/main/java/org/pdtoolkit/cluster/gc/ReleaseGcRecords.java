package org.pdtoolkit.cluster.gc;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.record.UnreadableKeys;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;

/** Translates the GC state for PD's releases, which know only service safe points. */
public final class ReleaseGcRecords {
    private ReleaseGcRecords() {}

    /**
     * Returns the writes after which a release keeps pd-node's guarantees. Each txn safe point
     * becomes the service gc_worker, without which a release grants timestamps that are already
     * collected.
     *
     * @param keyspaces all keyspaces
     * @param keepGlobal whether the server knows global barriers; if not, they become services
     * @throws ApiException if a safe point is unreadable
     */
    public static List<Op> writes(
            StoreSnapshot store, KeyPath keys, List<KeyspaceMeta> keyspaces, boolean keepGlobal) {
        GcRecords records = new GcRecords(keys::of, new UnreadableKeys());
        List<Op> writes = new ArrayList<>();
        for (KeyspaceMeta keyspace : keyspaces) {
            GcScope scope = new GcScope(keyspace.getId(), keyspace.getName());
            GcState state = records.state(scope, BarrierSelection.SCOPED_AND_GLOBAL, store);
            if (state.txnSafePoint() != 0 || KeyspaceDirectory.managesOwnGc(keyspace)) {
                writes.addAll(records.writes(scope, state, withServices(state, keepGlobal), store));
            }
        }
        GcState shared = records.state(GcScope.SHARED, BarrierSelection.SCOPED_AND_GLOBAL, store);
        GcState next = withServices(shared, keepGlobal);
        writes.addAll(
                records.writes(
                        GcScope.SHARED,
                        shared,
                        keepGlobal ? next : next.withGlobalBarriers(Map.of()),
                        store));
        return writes;
    }

    private static GcState withServices(GcState state, boolean keepGlobal) {
        Map<Bytes, Barrier> services = new TreeMap<>(state.barriers());
        if (!keepGlobal) {
            state.globalBarriers()
                    .forEach((id, barrier) ->
                            services.merge(id, barrier, ReleaseGcRecords::covering));
        }
        Barrier worker = services.get(GcRules.GC_WORKER);
        if (GcRules.less(worker == null ? 0 : worker.ts(), state.txnSafePoint())) {
            services.put(
                    GcRules.GC_WORKER,
                    new Barrier(GcRules.GC_WORKER, state.txnSafePoint(), Barrier.NEVER));
        }
        return state.withBarriers(services);
    }

    private static Barrier covering(Barrier one, Barrier other) {
        return new Barrier(
                one.id(),
                GcRules.min(one.ts(), other.ts()),
                Math.max(one.expirySeconds(), other.expirySeconds()));
    }
}
