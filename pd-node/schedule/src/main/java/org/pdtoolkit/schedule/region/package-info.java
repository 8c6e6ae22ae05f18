/**
 * Regions as reported by stores, and the region cache.
 *
 * <p>Start with {@link org.pdtoolkit.schedule.region.Region}, then {@link
 * org.pdtoolkit.schedule.region.RegionIndex}. May import {@code org.pdtoolkit.bytes} only.
 */
package org.pdtoolkit.schedule.region;
