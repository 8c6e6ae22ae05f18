/**
 * The multi-version key space: the versions of each key and their records in the ordered store.
 *
 * <p>Layout. The {@code HISTORY} space holds one record per change, keyed by revision; values are
 * stored only there. Memory holds an immutable {@link org.pdtoolkit.kv.mvcc.KeyIndex}: a balanced
 * tree from each key to its {@link org.pdtoolkit.kv.mvcc.Version}s, newest first, with all fields
 * except the value. Puts, deletes, counts and non-value comparisons therefore need no disk reads.
 *
 * <p>Concurrency. One apply thread writes; any thread reads. Each commit creates a new {@link
 * org.pdtoolkit.kv.mvcc.MvccState} by path copying and publishes it through a volatile field, so
 * readers take no lock and see only whole revisions. Only compaction changes data under a reader,
 * by unlinking old versions and deleting their records. The compact revision is published in an
 * earlier commit than any such deletion. A read is therefore valid if the compact revision is
 * unchanged afterwards, and is retried otherwise ({@link org.pdtoolkit.kv.mvcc.MvccStore#read}).
 *
 * <p>Compaction advances the compact revision immediately, and deletes records in bounded steps,
 * one per later commit ({@link org.pdtoolkit.kv.mvcc.Compactor}).
 *
 * <p>Start with {@link org.pdtoolkit.kv.mvcc.MvccStore}. May import the root package, {@code codec}
 * and the storage SPI. The semantics follow etcd's mvcc package.
 */
package org.pdtoolkit.kv.mvcc;
