package org.pdtoolkit.kv.group;

import java.util.Locale;

/** The states of a running member, and what each does with each kind of call (ADR 0035). */
public enum MemberState {
    /** Has found no leader since its start. */
    STARTING,
    /** Reads its stored regions. */
    LOADING,
    /** Lacks log entries or regions of the leader. */
    CATCHING_UP,
    /** Has what it needs to lead. Whether there is a quorum is not a state of one member. */
    SERVING,
    /** Transfers the leadership. */
    HANDING_OVER,
    /** Has left the PD leader election after a signal, but is still a Raft member. */
    STOPPING,
    /** Belongs to a new cluster, while an older one claims its address. */
    CONTESTED,
    /** See {@link Consensus#storageDamage}. */
    DAMAGED,
    /** Knows of its removal, and stays while clients need it to find the other members. */
    REMOVED;

    /**
     * The HTTP response header with the {@link #label} of a member that {@link #isOutOfService}.
     */
    public static final String HEADER = "PD-Member-State";

    /** What a call needs from the member that receives it. */
    public enum Call {
        /** A new gRPC connection of a client that would keep using it. */
        CONNECTION,
        /** An RPC or HTTP request about this member, such as its status. */
        OWN,
        SNAPSHOT,
        /** PD's {@code GetMembers}, from which clients learn the leader. */
        LEADER_LOOKUP,
        /** Any other call that every member serves, such as a read or a write of a key. */
        STORE,
        /** An RPC that every member serves and that stays open, such as a watch or a lock. */
        WATCH,
        /** An RPC for the PD leader. Its client looks for the leader after a refusal. */
        LEADER_RPC,
        /** An HTTP request for the PD leader, which any member accepts. */
        LEADER_HTTP,
        /** A check whether clients should use this member. */
        HEALTH,
        /** The service manager's check whether the member's threads make progress. */
        WATCHDOG
    }

    /** What a member does with a call. */
    public enum Action {
        /** Runs the handler, which makes its own checks, such as that of the leadership. */
        SERVE,
        /** Passes the call to another voter. Open calls are ended, so that they start again. */
        FORWARD,
        REFUSE,
        /** Refuses, and ends open calls, while the others have a quorum. Otherwise serves. */
        EVICT,
        /** Passes the check without running it. */
        EXEMPT
    }

    public Action actionFor(Call call) {
        return switch (this) {
            case STARTING, LOADING, CATCHING_UP, SERVING, HANDING_OVER -> Action.SERVE;
            case STOPPING ->
                    switch (call) {
                        case LEADER_LOOKUP, LEADER_HTTP -> Action.FORWARD;
                        case CONNECTION, OWN, SNAPSHOT, STORE, WATCH -> Action.SERVE;
                        case LEADER_RPC, HEALTH, WATCHDOG -> Action.SERVE;
                    };
            case CONTESTED ->
                    switch (call) {
                        case OWN, SNAPSHOT, WATCHDOG -> Action.SERVE;
                        case CONNECTION, LEADER_LOOKUP, STORE, WATCH -> Action.REFUSE;
                        case LEADER_RPC, LEADER_HTTP, HEALTH -> Action.REFUSE;
                    };
            case DAMAGED ->
                    switch (call) {
                        case OWN, SNAPSHOT, LEADER_LOOKUP, STORE -> Action.SERVE;
                        case CONNECTION, WATCH -> Action.EVICT;
                        case LEADER_RPC, LEADER_HTTP, HEALTH -> Action.REFUSE;
                        case WATCHDOG -> Action.EXEMPT;
                    };
            case REMOVED ->
                    switch (call) {
                        case CONNECTION, OWN -> Action.SERVE;
                        case SNAPSHOT, LEADER_LOOKUP, STORE, WATCH, LEADER_HTTP -> Action.FORWARD;
                        case LEADER_RPC, HEALTH -> Action.REFUSE;
                        case WATCHDOG -> Action.EXEMPT;
                    };
        };
    }

    /** Returns whether clients need another member. */
    public boolean isOutOfService() {
        return actionFor(Call.HEALTH) == Action.REFUSE;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
