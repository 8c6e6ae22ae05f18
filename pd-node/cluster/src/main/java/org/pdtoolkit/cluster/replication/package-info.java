/**
 * The replication mode (majority or dr-auto-sync): its settings, its persisted status, and the
 * status sent to stores. The state transitions are in {@link
 * org.pdtoolkit.schedule.replication.DrAutoSync}.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.replication.ReplicationMode}.
 */
package org.pdtoolkit.cluster.replication;
