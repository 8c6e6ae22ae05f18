/**
 * Finds the initial members of a new cluster: from the configuration, etcd v3 discovery, etcd v2
 * discovery or DNS SRV records.
 *
 * <p>Start with {@link org.pdtoolkit.server.start.discovery.Discovery}. All code here runs on the
 * thread that starts the node, before any port is open, and may block until the other members have
 * registered.
 */
package org.pdtoolkit.server.start.discovery;
