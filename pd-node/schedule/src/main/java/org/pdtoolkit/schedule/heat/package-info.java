/**
 * Load by key range and time, for heat maps. The server uses it to record samples, and pdctl to
 * reduce them to the size of a screen.
 *
 * <p>A value is always the peak rate of the busiest region. Cold neighbours therefore cannot hide a
 * hot region, and merging ranges or periods only takes a maximum.
 *
 * <p>Start with {@link org.pdtoolkit.schedule.heat.HeatSample}. This package may import region and
 * store.
 */
package org.pdtoolkit.schedule.heat;
