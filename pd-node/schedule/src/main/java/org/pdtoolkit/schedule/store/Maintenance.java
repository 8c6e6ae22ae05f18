package org.pdtoolkit.schedule.store;

/**
 * A period in which an administrator may stop a store at any moment.
 *
 * @param sinceMillis the Unix time at which the maintenance began
 * @param expiresMillis the Unix time at which the maintenance ends by itself
 * @param who the administrator who began the maintenance
 * @param startSeconds the store's start time when the maintenance began; a different start time
 *     proves a restart
 */
public record Maintenance(long sinceMillis, long expiresMillis, String who, long startSeconds) {
    /** Returns this maintenance with a later expiry. An earlier time changes nothing. */
    public Maintenance extendedTo(long unixMillis) {
        return new Maintenance(sinceMillis, Math.max(expiresMillis, unixMillis), who, startSeconds);
    }
}
