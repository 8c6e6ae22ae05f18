/**
 * Validates requests before they are proposed, and executes them when they are applied or read.
 *
 * <p>Start with {@link org.pdtoolkit.kv.txn.OpExecutor}. May import the root package and {@code
 * mvcc}. The semantics follow etcd's v3rpc (validation) and apply (execution) packages.
 */
package org.pdtoolkit.kv.txn;
