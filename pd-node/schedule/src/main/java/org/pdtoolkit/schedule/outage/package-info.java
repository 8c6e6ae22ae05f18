/**
 * Decides which regions would become unavailable if some stores stopped.
 *
 * <p>{@link org.pdtoolkit.schedule.outage.OutageCheck} evaluates one set of stores, and {@link
 * org.pdtoolkit.schedule.outage.ToleranceCheck} evaluates every store, host and label value. Both
 * take one region at a time and share {@code Configuration}. pd-node feeds them from a {@link
 * org.pdtoolkit.schedule.outage.ClusterSnapshot}; pdctl feeds them the regions of a pd-server.
 */
package org.pdtoolkit.schedule.outage;
