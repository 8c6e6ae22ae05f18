/**
 * The figures that PD's dashboards and alert rules read of the cluster: operators, checkers,
 * schedulers, stores, regions, heartbeats. Names and labels are PD's, of which its Grafana page and
 * its alert rules are the list.
 *
 * <p>Start reading at {@link org.pdtoolkit.server.pd.metrics.ClusterMetrics}.
 */
package org.pdtoolkit.pdapi.metrics;
