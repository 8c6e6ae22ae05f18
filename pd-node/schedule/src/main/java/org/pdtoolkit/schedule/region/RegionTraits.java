package org.pdtoolkit.schedule.region;

import java.util.function.ToIntFunction;

/**
 * A classification of regions, whose results a snapshot may cache.
 *
 * @param version a positive number from {@link RegionIndex#traitsVersion}
 * @param bits returns up to 31 bits, which must not change unless the region is put again
 */
public record RegionTraits(int version, ToIntFunction<Region> bits) {}
