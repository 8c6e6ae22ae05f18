package org.pdtoolkit.kv;

/**
 * The parameters of a watch.
 *
 * @param startRevision the first revision to deliver, or 0 for future changes only
 * @param previous whether events include the previous pair
 * @param noPut whether to filter out put events
 * @param noDelete whether to filter out delete events
 */
public record WatchRequest(
        KeyRange range, long startRevision, boolean previous, boolean noPut, boolean noDelete) {
    /** Creates a request without event filters. */
    public WatchRequest(KeyRange range, long startRevision, boolean previous) {
        this(range, startRevision, previous, false, false);
    }
}
