package org.pdtoolkit.cluster.resource;

/**
 * Tokens for one client.
 *
 * @param burst what the client itself may save up, as in {@link TokenLimit}
 * @param trickleMillis the time over which the tokens are meant to be used; 0 for at once
 */
public record Grant(double tokens, long burst, long trickleMillis) {}
