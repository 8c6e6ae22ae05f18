/**
 * The node's logging setup, and its process, Raft and TSO metrics.
 *
 * <p>For logging, start with {@link org.pdtoolkit.server.observe.Logging}. The rest of the node
 * uses only the Log4j API and does not depend on that class.
 *
 * <p>For metrics, start with {@link org.pdtoolkit.server.observe.NodeMetrics}. Metrics that PD's
 * and etcd's dashboards use keep their names; new ones are named {@code
 * pd_<subsystem>_<noun>_<unit>}.
 */
package org.pdtoolkit.server.observe;
