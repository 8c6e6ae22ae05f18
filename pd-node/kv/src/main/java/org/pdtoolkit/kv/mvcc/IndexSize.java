package org.pdtoolkit.kv.mvcc;

/**
 * The size of the in-memory key index.
 *
 * @param keys number of keys, including deleted keys that are not yet compacted
 * @param keyBytes total size of those keys
 * @param versions number of versions that are not yet compacted
 */
public record IndexSize(long keys, long keyBytes, long versions) {}
