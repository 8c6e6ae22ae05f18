/**
 * Reads and writes the file format of bbolt, the B+ tree database in which etcd keeps its data and
 * its snapshots. Supports top-level buckets only, which is all that etcd uses.
 *
 * <p>Start with {@link org.pdtoolkit.tools.bbolt.BoltFormat}.
 */
package org.pdtoolkit.tools.bbolt;
