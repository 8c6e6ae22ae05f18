/**
 * Decodes, persists and synchronizes regions, and exposes their statistics.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.region.RegionReport}, which decodes heartbeats. {@link
 * org.pdtoolkit.cluster.region.RegionDisk} persists regions, {@link
 * org.pdtoolkit.cluster.region.RegionHistory} buffers changes for followers, and {@link
 * org.pdtoolkit.cluster.region.RegionStatistics} serves the statistics endpoints.
 */
package org.pdtoolkit.cluster.region;
