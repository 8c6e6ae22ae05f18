package org.pdtoolkit.kv;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lists, activates and deactivates alarms. Thread-safe and non-blocking. Futures complete like
 * those of {@link ReplicatedKv}.
 */
public interface AlarmControl {
    /**
     * Returns an {@code AlarmControl} that makes its requests with the credentials of {@code
     * client}.
     */
    AlarmControl as(Identity client);

    /** Returns the alarms in the locally applied state, sorted by type and member. */
    List<Alarm> local();

    /** Returns the alarms, using a linearizable read. */
    CompletableFuture<List<Alarm>> current();

    /** Returns the current store revision, for response headers. */
    long storeRevision();

    /** Activates a manual alarm, unless it is already active. Returns the alarm. */
    CompletableFuture<List<Alarm>> activate(long memberId, Alarm.Type type);

    /** Deactivates an alarm. Returns the alarm, or an empty list if it was not active. */
    CompletableFuture<List<Alarm>> deactivate(long memberId, Alarm.Type type);
}
