package org.pdtoolkit.tests.sim;

import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.storage.Storage;

/** A bug injected at a member's interfaces, to verify that the simulation detects it. */
interface Mutation {
    Mutation NONE = new Mutation() {};

    /** Wraps the storage that the member uses. */
    default Storage storage(Storage real) {
        return real;
    }

    /** Wraps the replicated key-value store as the simulated clients see it. */
    default ReplicatedKv clients(ReplicatedKv real) {
        return real;
    }

    /**
     * Wraps the replicated key-value store as PD's leader election, TSO and id allocator see it.
     */
    default ReplicatedKv placement(ReplicatedKv real) {
        return real;
    }

    /** Wraps the Raft status interface that PD's leader election uses. */
    default Consensus placement(Consensus real) {
        return real;
    }
}
