/**
 * GC safe points and barriers, for unified and for keyspace-level garbage collection.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.gc.SafePoints}. {@link
 * org.pdtoolkit.cluster.gc.GcRules} holds the invariants.
 */
package org.pdtoolkit.cluster.gc;
