/**
 * The cluster id, member details, bootstrap, and the running cluster with its persisted records.
 *
 * <p>May import the root packages of placement and kv, {@code placement.election}, {@code
 * placement.keys} and {@code org.pdtoolkit.bytes}. Start with {@link
 * org.pdtoolkit.placement.cluster.ClusterIdLoader}.
 */
package org.pdtoolkit.placement.cluster;
