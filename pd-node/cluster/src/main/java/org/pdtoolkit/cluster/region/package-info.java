/**
 * Decodes, persists and synchronizes regions, and exposes their statistics.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.region.RegionHeartbeatDecoder}, which decodes
 * heartbeats. {@link org.pdtoolkit.cluster.region.RegionPersister} persists regions, {@link
 * org.pdtoolkit.cluster.region.RegionSyncBuffer} buffers changes for followers, and {@link
 * org.pdtoolkit.cluster.region.RegionStatistics} serves the statistics endpoints.
 */
package org.pdtoolkit.cluster.region;
