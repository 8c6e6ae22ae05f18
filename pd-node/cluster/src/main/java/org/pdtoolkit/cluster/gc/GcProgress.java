package org.pdtoolkit.cluster.gc;

/**
 * The latest advance of a GC safe point that this process has served, and the one before it. These
 * distinguish GC that keeps a long life time from GC that has stopped. They are not persisted.
 *
 * @param advancedMillis the Unix time of the advance to {@code safePoint}
 * @param previousMillis the Unix time of the advance to {@code previous}; 0 if this process did not
 *     serve it
 */
public record GcProgress(
        long keyspaceId, long safePoint, long advancedMillis, long previous, long previousMillis) {}
