/**
 * The cluster metrics that PD's Grafana dashboard and alert rules use: operators, checkers,
 * schedulers, stores, regions and heartbeats. Metric names and labels are PD's.
 *
 * <p>Unlike the HTTP and gRPC adapters, this package reads the scheduling state directly, on the
 * "regions" thread, because sampling that state is its purpose. It never changes the state.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.metrics.ClusterMetrics}.
 */
package org.pdtoolkit.pdapi.metrics;
