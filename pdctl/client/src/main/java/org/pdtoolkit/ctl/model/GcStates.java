package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;

/** Reads the GC states of keyspaces, which PD serves only over gRPC. */
public final class GcStates {
    /** PD's null keyspace id, for keys outside any keyspace. */
    public static final long NO_KEYSPACE = 0xffff_ffffL;

    public static final String GLOBAL = "global_gc_barriers";
    private static final String GET = "get the GC state";

    private final PdClient client;
    private final boolean expired;
    private final boolean global;

    /**
     * @param expired whether to include expired barriers
     * @param global whether to include the global barriers
     */
    public GcStates(PdClient client, boolean expired, boolean global) {
        this.client = client;
        this.expired = expired;
        this.global = global;
    }

    /** Returns the state of unified GC and of each keyspace that has its own, as JSON. */
    public Map<String, Object> all() {
        ProtoMessage answer =
                LeaderRpc.call(
                        client,
                        GET,
                        "GetAllKeyspacesGCStates",
                        new ProtoMessage().with(3, global ? 0 : 1));
        List<ProtoMessage> states = new ArrayList<>(answer.messages(2));
        states.sort(Comparator.comparing(state -> state.message(1).number(1)));
        List<Object> shown = new ArrayList<>();
        for (ProtoMessage state : states) {
            long id = state.message(1).number(1);
            // Skip keyspaces without keyspace-level GC, because they use the null keyspace's state.
            if (id == NO_KEYSPACE || isKeyspaceLevel(state)) {
                Map<String, Object> one = new LinkedHashMap<>();
                one.put("keyspace_id", id);
                addState(one, state);
                shown.add(one);
            }
        }
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("gc_states", shown);
        if (global) {
            tree.put(GLOBAL, barriers(answer.messages(3)));
        }
        return tree;
    }

    /** Returns the state that applies to one keyspace, as JSON. */
    public Map<String, Object> of(long id) {
        ProtoMessage request =
                new ProtoMessage().with(2, new ProtoMessage().with(1, id)).with(4, global ? 1 : 0);
        ProtoMessage answer = LeaderRpc.call(client, GET, "GetGCState", request);
        ProtoMessage state = answer.message(2);
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("requested_keyspace_id", id);
        tree.put("effective_keyspace_id", state.message(1).number(1));
        addState(tree, state);
        if (global) {
            tree.put(GLOBAL, barriers(answer.message(3).messages(1)));
        }
        return tree;
    }

    private static boolean isKeyspaceLevel(ProtoMessage state) {
        return state.number(2) != 0;
    }

    private void addState(Map<String, Object> tree, ProtoMessage state) {
        tree.put("is_keyspace_level_gc", isKeyspaceLevel(state));
        tree.put("txn_safe_point", unsigned(state.number(3)));
        tree.put("gc_safe_point", unsigned(state.number(4)));
        tree.put("gc_barriers", barriers(state.messages(5)));
    }

    /** Returns the barriers sorted by timestamp. The lowest one is the one that blocks GC. */
    private List<Object> barriers(List<ProtoMessage> barriers) {
        List<ProtoMessage> sorted = new ArrayList<>(barriers);
        sorted.sort((a, b) -> Long.compareUnsigned(a.number(2), b.number(2)));
        List<Object> shown = new ArrayList<>();
        for (ProtoMessage barrier : sorted) {
            if (barrier.number(3) > 0 || expired) {
                Map<String, Object> one = new LinkedHashMap<>();
                one.put("barrier_id", barrier.text(1));
                one.put("barrier_ts", unsigned(barrier.number(2)));
                one.put("ttl_seconds", barrier.number(3));
                shown.add(one);
            }
        }
        return shown;
    }

    private static Json.Num unsigned(long value) {
        return new Json.Num(Long.toUnsignedString(value));
    }
}
