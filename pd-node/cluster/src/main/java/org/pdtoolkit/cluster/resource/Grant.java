package org.pdtoolkit.cluster.resource;

/**
 * The tokens granted to one client.
 *
 * @param burst the client's burst limit, as in {@link TokenLimit}
 * @param trickleMillis the time over which the client must spread the tokens; 0 allows immediate
 *     use
 */
public record Grant(double tokens, long burst, long trickleMillis) {}
