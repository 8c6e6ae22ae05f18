package org.pdtoolkit.placement;

/** An event of the placement layer. The server logs events, and tests assert on them. */
public sealed interface PlacementEvent {

    /** Log level of an event. */
    enum Severity {
        DEBUG,
        INFO,
        WARN
    }

    Severity severity();

    /** Returns the log message: one line without a trailing period. */
    String message();

    /** Returns the id of the other member that the event concerns, or 0 if there is none. */
    default long memberId() {
        return 0;
    }

    /** Returns whether this is a failure that repeats several times a second while it lasts. */
    default boolean isRetried() {
        return this instanceof CampaignLost
                || this instanceof StoreRetry
                || this instanceof WindowNotSaved
                || this instanceof AllocatorNotReady;
    }

    /** This member read the cluster id, or generated it if {@code created} is true. */
    record ClusterIdentified(long clusterId, boolean created) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            // The guide to pd-recover searches the log for PD's wording.
            return "init cluster id: cluster-id="
                    + Long.toUnsignedString(clusterId)
                    + " created="
                    + created;
        }
    }

    /** This member raised the limits after a restore or force-new-cluster. */
    record Recovered(Recovery recovery, RecoveryPlan plan) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.WARN;
        }

        @Override
        public String message() {
            return (recovery.cause() == Recovery.Cause.FORCED ? "force-new-cluster" : "restore")
                    + ": "
                    + plan.describe();
        }
    }

    /** Another member is PD leader. */
    record LeaderFound(long memberId, long revision) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            return "following the PD leader: member="
                    + Long.toHexString(memberId)
                    + " revision="
                    + revision;
        }
    }

    /** The member that this member followed is no longer known to be PD leader. */
    record LeaderLost(long memberId) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            return "the PD leader that this member followed is gone: member="
                    + Long.toHexString(memberId);
        }
    }

    /**
     * This member deleted a PD leader key that a former leader had left behind (ADR 0002).
     *
     * @param memberId the key's former holder, or 0 if its value was invalid
     */
    record StaleLeaderKeyRemoved(long memberId, long revision) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            return "deleted the leader key that a former PD leader left behind: member="
                    + Long.toHexString(memberId)
                    + " revision="
                    + revision;
        }
    }

    /** This member acquired the leader key and will now initialize as leader. */
    record CampaignWon(long lease, long revision) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            return "acquired the PD leader key: lease="
                    + Long.toUnsignedString(lease)
                    + " revision="
                    + revision;
        }
    }

    /** The campaign failed to acquire the leader key. */
    record CampaignLost(String reason) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            return "campaign for PD leader failed: reason=\"" + reason + '"';
        }
    }

    /** This member started serving as PD leader. */
    record LeaderElected(long lease, long revision, long tookMillis) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            return "started serving as PD leader: revision="
                    + revision
                    + " took="
                    + tookMillis
                    + "ms";
        }
    }

    /**
     * A keep-alive request for the leader's lease completed.
     *
     * @param renewed false if the request failed; the next one may still succeed
     * @param tookNanos latency of the request
     * @param sinceLastNanos time since the previous request, or 0 for the first
     * @param leftNanos remaining lease time after the response
     */
    record LeaseRenewal(boolean renewed, long tookNanos, long sinceLastNanos, long leftNanos)
            implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.DEBUG;
        }

        @Override
        public String message() {
            return (renewed ? "renewed" : "failed to renew")
                    + " the PD leader lease: took="
                    + tookNanos / 1_000
                    + "us left="
                    + leftNanos / 1_000_000
                    + "ms";
        }
    }

    /** An initialization step failed after this member acquired the leader key. */
    record PromotionFailed(String step, String reason) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.WARN;
        }

        @Override
        public String message() {
            return "failed to initialize as PD leader: step=" + step + " reason=\"" + reason + '"';
        }
    }

    /** This member is no longer PD leader. */
    record SteppedDown(StepDownReason reason) implements PlacementEvent {
        @Override
        public Severity severity() {
            return reason == StepDownReason.HAND_OVER || reason == StepDownReason.STOPPING
                    ? Severity.INFO
                    : Severity.WARN;
        }

        @Override
        public String message() {
            return "stepped down as PD leader: reason=\"" + reason.text() + '"';
        }
    }

    /** A transfer of Raft leadership, and with it PD leadership, has started. */
    record TransferStarted(long memberId, String reason) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            return "transferring PD leadership to another member: member="
                    + Long.toHexString(memberId)
                    + " reason=\""
                    + reason
                    + '"';
        }
    }

    /** A leader transfer failed; this member campaigns again. */
    record TransferFailed(long memberId, String reason) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.WARN;
        }

        @Override
        public String message() {
            return "failed to transfer PD leadership to another member: member="
                    + Long.toHexString(memberId)
                    + " reason=\""
                    + reason
                    + '"';
        }
    }

    /** A request to the KV store failed and will be retried. */
    record StoreRetry(String what, String reason) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.WARN;
        }

        @Override
        public String message() {
            return what + " failed and will be retried: reason=\"" + reason + '"';
        }
    }

    /**
     * The wall clock jumped relative to the monotonic clock. Timestamps do not follow the jump.
     *
     * @param jumpMillis size of the jump; positive is forward
     * @param offsetMillis wall clock minus the TSO clock, after the jump
     */
    record ClockJump(long jumpMillis, long offsetMillis) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.WARN;
        }

        @Override
        public String message() {
            return "wall clock jumped: by="
                    + jumpMillis
                    + "ms offset="
                    + offsetMillis
                    + "ms; timestamps will adjust to the new time gradually. Check clock"
                    + " synchronization (NTP)";
        }
    }

    /**
     * When this member became leader, its wall clock was far ahead of the previous leader's TSO
     * clock. Timestamps therefore continue from that TSO clock.
     *
     * @param aheadMillis the wall clock minus the previous leader's estimated TSO clock
     */
    record ClockAhead(long aheadMillis) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.WARN;
        }

        @Override
        public String message() {
            return "wall clock is ahead of the previous PD leader's timestamps: by="
                    + aheadMillis
                    + "ms; timestamps continue from the previous leader's time. Check clock"
                    + " synchronization (NTP)";
        }
    }

    /**
     * When this member became leader, its wall clock was behind the persisted timestamp upper
     * bound. Timestamps therefore start above that bound.
     *
     * @param behindMillis the persisted upper bound minus the wall clock
     */
    record ClockBehind(long behindMillis) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.WARN;
        }

        @Override
        public String message() {
            return "wall clock is behind the persisted upper bound of TSO timestamps: by="
                    + behindMillis
                    + "ms; timestamps continue from that bound. Check clock synchronization (NTP)";
        }
    }

    /**
     * The persisted timestamp upper bound was missing, or below another stored timestamp.
     *
     * @param aheadMillis the start of the timestamps minus the wall clock
     */
    record BoundReplaced(boolean missing, long aheadMillis) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.WARN;
        }

        @Override
        public String message() {
            return "the persisted upper bound of TSO timestamps is "
                    + (missing
                            ? "missing although the cluster has stores"
                            : "below a stored safe point or timestamp")
                    + "; timestamps continue above all stored ones: ahead_of_clock="
                    + aheadMillis
                    + "ms. Never delete or lower that key";
        }
    }

    /**
     * A stored timestamp is too far ahead of the clock for a new leader to start above it.
     *
     * @param aheadMillis the stored timestamp minus the wall clock
     */
    record StoredTimestampIgnored(String key, long aheadMillis) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.WARN;
        }

        @Override
        public String message() {
            return "a stored safe point or timestamp is further ahead of the clock than"
                    + " max-gap-reset-ts allows, so TSO timestamps stay below it: key="
                    + key
                    + " ahead_of_clock="
                    + aheadMillis
                    + "ms. Run 'pdctl doctor' for the command that corrects it";
        }
    }

    /** Replaces {@link ClockBehind} while the lead of a recovery explains the difference. */
    record RecoveryLead(Recovery recovery, long aheadMillis) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            return "timestamps are ahead of the wall clock, as intended after "
                    + (recovery.cause() == Recovery.Cause.FORCED
                            ? "force-new-cluster"
                            : "a restore")
                    + ": by="
                    + aheadMillis
                    + "ms; they advance 10% slower until the clock has caught up";
        }
    }

    /** A new timestamp upper bound (the end of the TSO window) was persisted. */
    record WindowSaved(long endMillis) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.DEBUG;
        }

        @Override
        public String message() {
            return "persisted a new upper bound for TSO timestamps: end=" + endMillis;
        }
    }

    /** A new timestamp upper bound could not be persisted; the write will be retried. */
    record WindowNotSaved(String reason) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.WARN;
        }

        @Override
        public String message() {
            return "failed to persist a new upper bound for TSO timestamps; will retry: reason=\""
                    + reason
                    + '"';
        }
    }

    /** A new range of ids, up to {@code lastId}, was reserved in the KV store. */
    record IdsReserved(long lastId) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            // The guide to pd-recover searches the log for PD's wording.
            return "idAllocator allocates a new id: new-end=" + Long.toUnsignedString(lastId);
        }
    }

    /**
     * A TiKV store or the persisted metadata uses an id above the last id that PD has reserved, as
     * can happen after a restore.
     */
    record UnreservedIdSeen(long seenId, long lastReservedId) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.WARN;
        }

        @Override
        public String message() {
            return "id "
                    + Long.toUnsignedString(seenId)
                    + " is already in use, but PD has only reserved ids up to "
                    + Long.toUnsignedString(lastReservedId)
                    + "; new ids will start above the id in use. If PD was restored or rebuilt,"
                    + " the ids allocated since then may be duplicates";
        }
    }

    /** The cluster was bootstrapped. */
    record ClusterBootstrapped(long storeId, long regionId) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            return "cluster bootstrapped: store="
                    + Long.toUnsignedString(storeId)
                    + " region="
                    + Long.toUnsignedString(regionId);
        }
    }

    /**
     * This member became the Local TSO allocator of a datacentre.
     *
     * @param previous the member id of the previous allocator, or 0 if this member saw none
     * @param remote whether this member belongs to another datacentre
     * @param leaderlessMillis the time since this member saw the previous allocator's key vanish
     */
    record AllocatorElected(
            String datacentre,
            long revision,
            long tookMillis,
            long previous,
            Cause cause,
            boolean remote,
            long leaderlessMillis)
            implements PlacementEvent {
        /** Why there was an election. */
        public enum Cause {
            /** This member has seen no allocator since its start. */
            FIRST,
            /** The previous allocator released its key or lost its lease. */
            GONE,
            /** A transfer to this member was requested. */
            TRANSFER,
            /** The allocator was transferred back from a member of another datacentre. */
            RETURN
        }

        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            return "started serving as Local TSO allocator: dc="
                    + datacentre
                    + " revision="
                    + revision
                    + " took="
                    + tookMillis
                    + "ms";
        }
    }

    /** This member is no longer the Local TSO allocator of a datacentre. */
    record AllocatorSteppedDown(String datacentre, StepDownReason reason)
            implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            return "stepped down as Local TSO allocator: dc="
                    + datacentre
                    + " reason=\""
                    + reason.text()
                    + '"';
        }
    }

    /**
     * This member failed to become the Local TSO allocator of a datacentre, or to initialize it.
     */
    record AllocatorNotReady(String datacentre, String reason) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            return "Local TSO allocator is not ready: dc="
                    + datacentre
                    + " reason=\""
                    + reason
                    + '"';
        }
    }

    /** The PD leader assigned a timestamp suffix to a datacentre. */
    record SuffixAssigned(String datacentre, int suffix) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            return "assigned a Local TSO timestamp suffix to a datacentre: dc="
                    + datacentre
                    + " suffix="
                    + suffix;
        }
    }

    /** Global TSO requests timed out because a Local TSO allocator did not respond. */
    record GlobalTsoTimedOut(String reason) implements PlacementEvent {
        @Override
        public Severity severity() {
            return Severity.WARN;
        }

        @Override
        public String message() {
            return "global TSO requests timed out waiting for a Local TSO allocator: reason=\""
                    + reason
                    + '"';
        }
    }
}
