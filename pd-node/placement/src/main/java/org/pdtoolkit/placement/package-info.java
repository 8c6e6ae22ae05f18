/**
 * The core of the Placement Driver: leader election, timestamps, ids and cluster state.
 *
 * <p>Start with the interfaces that the gRPC and HTTP adapters use, {@link
 * org.pdtoolkit.placement.PdLeadership} first; an adapter takes only those it needs. This layer is
 * an ordinary client of {@link org.pdtoolkit.kv.ReplicatedKv}. It may import the root package of kv
 * and {@code org.pdtoolkit.bytes} only, and has no I/O, clock or thread of its own.
 */
package org.pdtoolkit.placement;
