/**
 * HTTP endpoints for regions: lookups, statistics, hot spots, scatter and split.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.http.region.RegionEndpoints}.
 */
package org.pdtoolkit.pdapi.http.region;
