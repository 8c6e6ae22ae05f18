/**
 * The {@code dr-auto-sync} replication mode, for a cluster in two zones of which one may fail.
 * Decides when to replicate synchronously, when to fall back to the primary zone, and when recovery
 * is complete.
 *
 * <p>Start with {@link org.pdtoolkit.schedule.replication.DrAutoSync}.
 */
package org.pdtoolkit.schedule.replication;
