package org.pdtoolkit.schedule.region;

import org.pdtoolkit.bytes.Bytes;

/**
 * The start key and id of a region. The ordered indexes hold these entries instead of regions,
 * because every heartbeat replaces the region while the entry changes only with the key range.
 */
record RegionStart(Bytes start, long id) {}
