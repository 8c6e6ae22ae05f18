package org.pdtoolkit.ctl.model;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.pdtoolkit.api.OutageApi;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.schedule.store.Maintenance;

/**
 * The stores that are in maintenance: they take no leaders, and may stop at any moment. pd-node
 * manages this state itself. For other servers, pdctl emulates it with leader evictions.
 *
 * <p>No method waits. After a failure, every method may be called again.
 */
public sealed interface StoreMaintenance permits ServerMaintenance, EvictionMaintenance {
    /** The longest maintenance that pd-node grants. */
    Duration DURATION_MAX = Duration.ofDays(7);

    /**
     * The maintenance of one store.
     *
     * @param expires empty if the server does not end the maintenance by itself
     * @param startTime the store's {@link StoreStatus#startTime} at the begin
     * @param holdsAsync whether the maintenance keeps dr-auto-sync in state async
     */
    record Entry(
            long store,
            Instant since,
            Optional<Instant> expires,
            String who,
            long startTime,
            boolean holdsAsync) {
        public Entry(
                long store, Instant since, Optional<Instant> expires, String who, long startTime) {
            this(store, since, expires, who, startTime, false);
        }

        /** Returns whether a user began this maintenance, directly or through a restart. */
        public boolean belongsTo(String user) {
            return who.equals(user)
                    || who.equals(user + Maintenance.BY_RESTART)
                    || who.equals(user + Maintenance.EXCLUSIVE);
        }

        public boolean isOfRestart() {
            return who.endsWith(Maintenance.BY_RESTART);
        }

        /** Returns whether a restart that may be running, or the owner's wish, keeps others out. */
        public boolean isHeld(PdClient client) {
            return isOfRestart()
                    ? !RestartLease.hasExpired(client, who)
                    : Maintenance.isExclusive(who);
        }

        /** Returns the error for a command of another user. */
        public CtlException refusal(String hint) {
            return CtlException.refused(
                    "store "
                            + Long.toUnsignedString(store)
                            + " is in maintenance: "
                            + describe(Instant.now()),
                    hint);
        }

        /** Returns a phrase such as {@code begun 5m ago by ana, expires in 25m}. */
        public String describe(Instant now) {
            return "begun "
                    + Times.relative(since, now)
                    + " by "
                    + who
                    + expires.map(time -> ", expires " + Times.relative(time, now))
                            .orElse(", does not expire");
        }
    }

    /** Returns the implementation for the cluster's leader. */
    static StoreMaintenance of(PdClient client) {
        StoreMaintenance server = new ServerMaintenance(client);
        try {
            client.call("get the stores in maintenance", OutageApi.MAINTENANCE);
            return server;
        } catch (CtlException e) {
            if (e.isMissingRoute()) {
                return new EvictionMaintenance(client);
            }
            throw e;
        }
    }

    /** Returns whether the server holds off replica repair and lets a maintenance expire. */
    boolean isNative();

    /** Returns the stores in maintenance, by id. */
    SortedMap<Long, Entry> list();

    /**
     * Begins or renews the maintenance of stores that the caller has checked.
     *
     * @param allowTiflashOutage whether regions may lose their last TiFlash replica
     * @param allowAsync whether dr-auto-sync may change to async; only if {@link #isNative}
     * @return warnings for the user
     * @throws CtlException with {@link ExitCode#REFUSED} if the server finds the stop unsafe, or a
     *     store is in a maintenance that {@code who} may not renew
     */
    List<String> begin(
            List<Long> stores,
            Duration duration,
            String who,
            boolean allowTiflashOutage,
            boolean allowAsync);

    /** Ends the maintenance that one of the owners has begun, whatever the state of the stores. */
    void end(List<Long> stores, Set<String> owners);

    /** Returns why these stores in maintenance may still lead regions, or an empty string. */
    String whyLeadersRemain(List<Long> stores);

    /**
     * Returns why the regions do not show that a running store has caught up, or an empty string.
     */
    String whyBehind(StoreStatus store);

    /**
     * Returns the stores in maintenance, for a report that must not fail on their account. Returns
     * none if they cannot be read.
     */
    static Map<Long, Entry> listIfPossible(PdClient client) {
        return Cancellation.<Map<Long, Entry>>orElse(() -> of(client).list(), Map.of());
    }
}
