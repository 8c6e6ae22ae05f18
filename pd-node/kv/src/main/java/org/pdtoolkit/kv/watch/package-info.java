/**
 * Watches, which deliver historical and then live events without gaps or duplicates.
 *
 * <p>Start with {@link org.pdtoolkit.kv.watch.WatchHub}. May import the root package and {@code
 * mvcc}. The semantics follow etcd's watchable store.
 */
package org.pdtoolkit.kv.watch;
