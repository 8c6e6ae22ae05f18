/**
 * The client API of the replicated key-value store, with its requests and results.
 *
 * <p>Start with {@link org.pdtoolkit.kv.ReplicatedKv}. {@code placement} depends on this API and
 * not on the state machine in the subpackages. The semantics are those of etcd v3: revisions,
 * transactions, leases and watches.
 */
package org.pdtoolkit.kv;
