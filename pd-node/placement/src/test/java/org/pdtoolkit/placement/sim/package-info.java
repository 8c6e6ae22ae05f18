/**
 * A deterministic, single-threaded cluster simulation: virtual time, a client-side model of the
 * Raft group, and a store whose requests and responses may be delayed or lost. Start with {@code
 * SimCluster}.
 */
package org.pdtoolkit.placement.sim;
