package org.pdtoolkit.schedule.store;

/**
 * A period in which an administrator may stop a store at any moment.
 *
 * @param sinceMillis the Unix time at which the maintenance began
 * @param expiresMillis the Unix time at which the maintenance ends by itself
 * @param who the administrator who began the maintenance
 * @param startSeconds the store's start time when the maintenance began; a different start time
 *     proves a restart
 * @param holdsAsync whether dr-auto-sync must be in state async, because the stop would stall
 *     writes
 */
public record Maintenance(
        long sinceMillis, long expiresMillis, String who, long startSeconds, boolean holdsAsync) {
    /** Follows the user's name as the owner of a maintenance that {@code store restart} began. */
    public static final String BY_RESTART = " (restart)";

    /** Follows the name of an owner who has asked that no other user renews or ends it. */
    public static final String EXCLUSIVE = " (exclusive)";

    public Maintenance(long sinceMillis, long expiresMillis, String who, long startSeconds) {
        this(sinceMillis, expiresMillis, who, startSeconds, false);
    }

    public Maintenance holdingAsync() {
        return new Maintenance(sinceMillis, expiresMillis, who, startSeconds, true);
    }

    /** Returns whether this owner shares a maintenance with no other user. */
    public static boolean isExclusive(String who) {
        return who.endsWith(BY_RESTART) || who.endsWith(EXCLUSIVE);
    }

    /** Returns whether {@code who} may renew the maintenance of {@code owner}. */
    public static boolean mayRenew(String who, String owner) {
        return who.equals(owner) || !(isExclusive(who) || isExclusive(owner));
    }

    /** Returns this maintenance with a later expiry. An earlier time changes nothing. */
    public Maintenance extendedTo(long unixMillis) {
        return new Maintenance(
                sinceMillis, Math.max(expiresMillis, unixMillis), who, startSeconds, holdsAsync);
    }
}
