/**
 * The replication mode: what stores are told of it, how it is stored, and when it changes. Which
 * state follows which, decides {@link org.pdtoolkit.schedule.replication.DrAutoSync}.
 *
 * <p>Start with {@link org.pdtoolkit.server.pd.replication.ReplicationMode}. The nouns of gRPC and
 * HTTP use it; it knows none of them.
 */
package org.pdtoolkit.cluster.replication;
