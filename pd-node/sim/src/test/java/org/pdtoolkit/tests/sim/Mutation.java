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

    /** Wraps the store that clients use. */
    default ReplicatedKv clients(ReplicatedKv real) {
        return real;
    }

    /** Wraps the store that the placement layer uses. */
    default ReplicatedKv placement(ReplicatedKv real) {
        return real;
    }

    /** Wraps the placement layer's view of the Raft group. */
    default Consensus placement(Consensus real) {
        return real;
    }
}
