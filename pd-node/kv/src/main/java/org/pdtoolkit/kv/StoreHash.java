package org.pdtoolkit.kv;

/**
 * Checksum of the key space. Members with the same data have the same checksum.
 *
 * @param crc the CRC-32C; comparable only if the compact and hash revisions are equal
 * @param revision the current revision when the checksum was computed
 * @param compactRevision the oldest readable revision, or -1 before the first compaction
 * @param hashRevision the last revision included in the checksum
 */
public record StoreHash(int crc, long revision, long compactRevision, long hashRevision) {}
