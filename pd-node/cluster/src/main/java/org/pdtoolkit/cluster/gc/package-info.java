/**
 * Garbage collection as PD stores it: {@link org.pdtoolkit.placement.gc.GcRules} decides, this
 * package knows for whom, and which keys the answer stands in.
 *
 * <p>Start with {@link org.pdtoolkit.server.pd.gc.SafePoints}. The nouns of gRPC and HTTP use it;
 * it knows none of them.
 */
package org.pdtoolkit.cluster.gc;
