/**
 * What the node tells about itself: its log, and its metrics in the Prometheus text format.
 *
 * <p>Log: start reading at {@link org.pdtoolkit.server.observe.Logging}. Everything else in the
 * node writes through Log4j's API and does not know it.
 *
 * <p>Metrics: start reading at {@link org.pdtoolkit.server.observe.MetricRegistry}. Names that
 * dashboards of PD and etcd use stay; ours are {@code pd_<subsystem>_<noun>_<unit>}.
 */
package org.pdtoolkit.server.observe;
