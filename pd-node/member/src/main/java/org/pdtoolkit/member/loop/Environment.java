package org.pdtoolkit.member.loop;

import org.pdtoolkit.member.peer.PeerHandler;
import org.pdtoolkit.member.peer.PeerIdentity;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.member.peer.PeerTransport;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.storage.Storage;

/**
 * The node's access to clocks, randomness, disk, network and threads. A simulation runs the same
 * node with its own implementation.
 *
 * <p>Each run of a node has its own instance. Thread-safe.
 */
public interface Environment {
    /** Returns monotonic time in nanoseconds, like {@link System#nanoTime}. */
    long monotonicNanos();

    /** Returns the wall clock in Unix milliseconds. It may jump forward or backward at any time. */
    long wallMillis();

    /** Returns the seed for all randomness in this run. */
    long seed();

    /**
     * Opens the data directory with the backend of {@link NodeOptions#storage}, and changes
     * nothing.
     */
    Storage openStorage(NodeOptions options);

    PeerNetwork network(PeerIdentity self, PeerHandler handler, NodeOptions options);

    Workers workers();

    /** Returns the production environment. */
    static Environment real() {
        return new Environment() {
            private final Workers workers = new ThreadWorkers();

            @Override
            public long monotonicNanos() {
                return System.nanoTime();
            }

            @Override
            public long wallMillis() {
                return System.currentTimeMillis();
            }

            @Override
            public long seed() {
                return System.nanoTime();
            }

            @Override
            public Storage openStorage(NodeOptions options) {
                return options.storage().openUnchanged(options.dataDir());
            }

            @Override
            public PeerNetwork network(
                    PeerIdentity self, PeerHandler handler, NodeOptions options) {
                return new PeerTransport(self, handler, options.peerTls());
            }

            @Override
            public Workers workers() {
                return workers;
            }
        };
    }
}
