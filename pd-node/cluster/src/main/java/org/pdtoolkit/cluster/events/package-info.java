/**
 * Records what happens in the cluster while this member is the PD leader: operators, store state
 * changes, splits, merges and lost quorums. Each event goes to the log and to the history.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.events.EventRecorder}. Everything runs on the
 * "regions" thread, except the writing of log lines.
 */
package org.pdtoolkit.cluster.events;
