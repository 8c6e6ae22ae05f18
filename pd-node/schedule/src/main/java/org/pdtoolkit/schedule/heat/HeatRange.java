package org.pdtoolkit.schedule.heat;

import org.pdtoolkit.bytes.Bytes;

/**
 * The load in a key range, which ends where the next range of its sample starts.
 *
 * @param regions the number of regions; an estimate once samples have been merged
 * @param write the bytes per second written to the busiest region
 * @param read the bytes per second read from the busiest region
 * @param complete false if the load of a part of the range is unknown, so that the rates are only
 *     lower bounds
 */
public record HeatRange(Bytes start, long regions, long write, long read, boolean complete) {}
