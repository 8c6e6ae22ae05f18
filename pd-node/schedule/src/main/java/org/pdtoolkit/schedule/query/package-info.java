/**
 * The filters and orders of region lists, which pd-node and pdctl share.
 *
 * <p>Start with {@link org.pdtoolkit.schedule.query.RegionFilter}. pd-node applies it to a snapshot
 * in a {@link org.pdtoolkit.schedule.query.RegionQuery}; pdctl applies it to the regions of a
 * pd-server or a bundle.
 */
package org.pdtoolkit.schedule.query;
