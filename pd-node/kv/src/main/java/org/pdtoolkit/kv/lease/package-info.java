/**
 * Leases and their attached keys, which are replicated, and their expiry times, which only the
 * leader tracks.
 *
 * <p>Start with {@link org.pdtoolkit.kv.lease.LeaseTable}. May import {@code codec} and {@code
 * org.pdtoolkit.bytes}. The semantics follow etcd's lessor.
 */
package org.pdtoolkit.kv.lease;
