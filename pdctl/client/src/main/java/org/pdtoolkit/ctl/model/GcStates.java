package org.pdtoolkit.ctl.model;

import java.util.Comparator;
import java.util.List;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Named;
import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.api.Unsigned;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;

/** The GC states of keyspaces and the global barriers, which PD serves only over gRPC. */
public record GcStates(
        @Named("gc_states") List<State> states,
        @Named("global_gc_barriers") @Nullable List<Barrier> global) {
    /** PD's null keyspace id, for keys outside any keyspace. */
    public static final long NO_KEYSPACE = 0xffff_ffffL;

    private static final String GET = "get the GC state";

    /** The safe points of one keyspace, and its barriers with the oldest first. */
    public record State(
            @Doc("4294967295 is the null keyspace") @Named("keyspace_id") long keyspace,
            @Doc("whether the keyspace has its own safe points") @Named("is_keyspace_level_gc")
                    boolean ownGc,
            @Named("txn_safe_point") @Unsigned long txn,
            @Named("gc_safe_point") @Unsigned long gc,
            @Named("gc_barriers") List<Barrier> barriers) {}

    /** A GC barrier. An expired one has no TTL left. */
    public record Barrier(
            @Named("barrier_id") String id,
            @Doc("GC keeps the versions from this timestamp on") @Named("barrier_ts") @Unsigned
                    long ts,
            @Doc("seconds until the barrier expires") long ttlSeconds) {}

    /**
     * Reads the state of unified GC and of each keyspace that has its own.
     *
     * @param expired whether to include expired barriers
     * @param global whether to include the global barriers
     */
    public static GcStates all(PdClient client, boolean expired, boolean global) {
        ProtoMessage request = new ProtoMessage().with(3, global ? 0 : 1);
        ProtoMessage answer = LeaderRpc.call(client, GET, "GetAllKeyspacesGCStates", request);
        return new GcStates(
                answer.messages(2).stream()
                        .map(state -> state(state, expired))
                        .filter(state -> state.keyspace == NO_KEYSPACE || state.ownGc)
                        .sorted(Comparator.comparing(State::keyspace))
                        .toList(),
                barriers(answer.messages(3), expired));
    }

    /** Like {@link #all}, with only the state that applies to one keyspace. */
    public static GcStates of(PdClient client, long id, boolean expired, boolean global) {
        ProtoMessage request =
                new ProtoMessage().with(2, new ProtoMessage().with(1, id)).with(4, global ? 1 : 0);
        ProtoMessage answer = LeaderRpc.call(client, GET, "GetGCState", request);
        return new GcStates(
                List.of(state(answer.message(2), expired)),
                barriers(answer.message(3).messages(1), expired));
    }

    private static State state(ProtoMessage state, boolean expired) {
        List<Barrier> barriers = barriers(state.messages(5), expired);
        long keyspace = state.message(1).number(1);
        return new State(
                keyspace, state.number(2) != 0, state.number(3), state.number(4), barriers);
    }

    private static List<Barrier> barriers(List<ProtoMessage> barriers, boolean expired) {
        return barriers.stream()
                .map(one -> new Barrier(one.text(1), one.number(2), one.number(3)))
                .filter(one -> one.ttlSeconds > 0 || expired)
                .sorted(Comparator.comparing(Barrier::ts, Long::compareUnsigned))
                .toList();
    }
}
