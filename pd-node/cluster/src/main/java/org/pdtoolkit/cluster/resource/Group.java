package org.pdtoolkit.cluster.resource;

import com.google.protobuf.InvalidProtocolBufferException;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.resource_manager.Consumption;
import org.pdtoolkit.wire.resource_manager.GroupMode;
import org.pdtoolkit.wire.resource_manager.GroupRequestUnitSettings;
import org.pdtoolkit.wire.resource_manager.KeyspaceIDValue;
import org.pdtoolkit.wire.resource_manager.ResourceGroup;
import org.pdtoolkit.wire.resource_manager.TokenBucket;
import org.pdtoolkit.wire.resource_manager.TokenLimitSettings;

/**
 * The leader's state of one resource group: settings, token bucket and consumption statistics.
 *
 * <p>Thread-safe.
 */
final class Group {
    static final int PRIORITY_MAX = 16;

    private static final int PRIORITY_MIDDLE = 8;
    private static final int NAME_MAX = 32;
    private static final int BYTES_MAX = 4_096;
    private static final int RATE_UNLIMITED = Integer.MAX_VALUE;

    private final GroupTokens tokens;
    private final Consumption.Builder consumption;
    private final ConsumptionMeter meter = new ConsumptionMeter();

    /** The group's settings, without token balance and statistics. */
    private ResourceGroup settings;

    /** Whether tokens or statistics have changed since they were saved. */
    private boolean dirty;

    private Group(ResourceGroup settings, double tokens, Consumption consumption) {
        this.settings = settings;
        this.tokens = new GroupTokens(limit(settings), tokens);
        this.consumption = consumption.toBuilder();
    }

    /** Returns the settings of the default resource group, which has no rate limit. */
    static ResourceGroup defaultSettings() {
        return ResourceGroup.newBuilder()
                .setName(GroupId.DEFAULT)
                .setMode(GroupMode.RUMode)
                .setPriority(PRIORITY_MIDDLE)
                .setRUSettings(
                        GroupRequestUnitSettings.newBuilder()
                                .setRU(
                                        TokenBucket.newBuilder()
                                                .setSettings(
                                                        TokenLimitSettings.newBuilder()
                                                                .setFillRate(RATE_UNLIMITED)
                                                                .setBurstLimit(
                                                                        TokenLimit.UNLIMITED))))
                .build();
    }

    /**
     * Creates a group from a client's request.
     *
     * @throws ApiException if the settings are invalid
     */
    static Group of(GroupId id, ResourceGroup message) {
        checkContent(message);
        return checked(id, message);
    }

    /**
     * Parses a group's stored settings. Tolerates values stored by older versions, which did not
     * check numeric ranges or size.
     *
     * @throws IllegalArgumentException if the record is not a valid group with this id
     */
    static Group parse(GroupId id, Bytes record) {
        try {
            return checked(
                    id, TokenAmounts.sanitized(ResourceGroup.parseFrom(record.asByteBuffer())));
        } catch (InvalidProtocolBufferException | ApiException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static void checkContent(ResourceGroup message) {
        if (message.getSerializedSize() > BYTES_MAX) {
            throw new ApiException(
                    DataErrors.RESOURCE_GROUP_TOO_LARGE, message.getSerializedSize(), BYTES_MAX);
        }
        TokenAmounts.check(message);
    }

    private static Group checked(GroupId id, ResourceGroup message) {
        String name = message.getName();
        // Also reject a name with an unpaired surrogate: its UTF-8 encoding is lossy, so it would
        // be stored under another group's key.
        if (name.isEmpty()
                || name.length() > NAME_MAX
                || !Bytes.utf8(name).toUtf8().equals(id.name())) {
            throw new ApiException(DataErrors.RESOURCE_GROUP_INVALID, "the group name");
        }
        if (Integer.compareUnsigned(message.getPriority(), PRIORITY_MAX) > 0) {
            throw new ApiException(DataErrors.RESOURCE_GROUP_INVALID, "the group priority");
        }
        if (message.getMode() != GroupMode.RUMode) {
            throw new ApiException(DataErrors.RESOURCE_GROUP_INVALID, "the group mode");
        }
        return new Group(
                withoutState(id, message),
                message.getRUSettings().getRU().getTokens(),
                message.getRUStats());
    }

    private static ResourceGroup withoutState(GroupId id, ResourceGroup message) {
        ResourceGroup.Builder settings = message.toBuilder().clearRUStats().setKeyspaceId(of(id));
        GroupRequestUnitSettings.Builder units = settings.getRUSettingsBuilder();
        if (units.getRU().hasSettings()) {
            units.getRUBuilder().clearTokens();
        } else {
            units.clearRU();
        }
        return settings.build();
    }

    static KeyspaceIDValue of(GroupId id) {
        return KeyspaceIDValue.newBuilder().setValue((int) id.keyspace()).build();
    }

    private static TokenLimit limit(ResourceGroup settings) {
        TokenLimitSettings limit = settings.getRUSettings().getRU().getSettings();
        double fillRate = limit.getFillRate();
        return new TokenLimit(fillRate < 0 ? Long.MAX_VALUE : fillRate, limit.getBurstLimit());
    }

    /**
     * Returns the group as it is sent to clients.
     *
     * @param statistics whether to include consumption statistics
     */
    synchronized ResourceGroup message(boolean statistics) {
        ResourceGroup.Builder message = withState(settings, statistics);
        if (hasRuSettings(settings) && limit(settings).fillRate() == 0) {
            // Report the fill rate in effect: a configured rate of 0 is replaced with a default
            // on the first token request.
            message.getRUSettingsBuilder()
                    .getRUBuilder()
                    .getSettingsBuilder()
                    .setFillRate((long) tokens.limit().fillRate());
        }
        return message.build();
    }

    private ResourceGroup.Builder withState(ResourceGroup shown, boolean statistics) {
        ResourceGroup.Builder message = shown.toBuilder();
        if (hasRuSettings(shown)) {
            message.getRUSettingsBuilder().getRUBuilder().setTokens(tokens.tokens());
        }
        if (statistics) {
            message.setRUStats(consumption);
        }
        return message;
    }

    /** Returns whether the group has RU settings. A group without them is granted no tokens. */
    private static boolean hasRuSettings(ResourceGroup group) {
        return group.getRUSettings().hasRU();
    }

    /** Returns the message to persist when the group's settings change to {@code next}. */
    synchronized ResourceGroup record(ResourceGroup next) {
        return withState(next, true).build();
    }

    /**
     * Returns the settings that would result from {@code change}, without applying them.
     *
     * @throws ApiException if the change is invalid
     */
    synchronized ResourceGroup changed(GroupId id, ResourceGroup change) {
        checkContent(change);
        if (change.getMode() != settings.getMode()) {
            throw new ApiException(DataErrors.RESOURCE_GROUP_MODE_FIXED);
        }
        if (Integer.compareUnsigned(change.getPriority(), PRIORITY_MAX) > 0) {
            throw new ApiException(DataErrors.RESOURCE_GROUP_PRIORITY);
        }
        if (!change.hasRUSettings()) {
            throw new ApiException(DataErrors.RESOURCE_GROUP_WITHOUT_RU);
        }
        ResourceGroup.Builder next = withoutState(id, change).toBuilder();
        if (!change.getRUSettings().getRU().hasSettings()) {
            next.setRUSettings(settings.getRUSettings());
        }
        return next.build();
    }

    /**
     * Applies a settings change.
     *
     * @param next the new settings, as returned by {@link #changed}
     * @param change the requested change that was passed to {@link #changed}
     */
    synchronized void change(ResourceGroup next, ResourceGroup change) {
        settings = next;
        TokenBucket bucket = change.getRUSettings().getRU();
        if (bucket.hasSettings()) {
            tokens.limit(limit(next));
        }
        tokens.add(bucket.getTokens());
    }

    /**
     * Grants tokens to a client.
     *
     * @param service the service limit of the group's keyspace
     * @return the grant, or null if the group has no RU settings
     */
    synchronized Grant request(
            long client,
            double wanted,
            long periodMillis,
            ServiceLimit service,
            ClientBudget budget,
            long nowMillis) {
        if (!hasRuSettings(settings)) {
            return null;
        }
        dirty = true;
        double rate = service.rate();
        if (rate == 0) {
            tokens.share(null);
        } else if (!tokens.shared() && tokens.limit().burst() < 0) {
            // The keyspace has a service limit, so impose a burst limit on this unlimited group.
            // Otherwise its clients would not request tokens again.
            tokens.share(new ServiceShares.Share(ServiceShares.OWN, (long) rate));
        }
        int clients = tokens.clientCount();
        Grant grant = tokens.request(client, wanted, periodMillis, nowMillis);
        if (tokens.clientCount() > clients && !budget.admit(tokens.clientCount())) {
            tokens.evictClientOtherThan(client);
        }
        Grant given = service.limited(grant, nowMillis);
        if (given.tokens() < grant.tokens()) {
            tokens.giveBack(grant.tokens() - given.tokens());
        }
        return given;
    }

    /** Removes idle clients and returns the number of remaining clients. */
    synchronized int expireClients(long nowMillis) {
        tokens.expireClients(nowMillis);
        return tokens.clientCount();
    }

    /**
     * Returns the group's limit and demand, or null if the group has no request unit (RU) settings.
     */
    synchronized ServiceShares.Usage usage(long nowMillis) {
        tokens.releaseGoneClients(nowMillis);
        return hasRuSettings(settings)
                ? new ServiceShares.Usage(settings.getPriority(), tokens.limit(), tokens.demand())
                : null;
    }

    synchronized void share(ServiceShares.Share share) {
        tokens.share(share);
    }

    synchronized void addConsumption(
            GroupReport.Workload workload, Consumption more, long nowMillis) {
        TokenAmounts.add(consumption, more);
        dirty |= !more.getAllFields().isEmpty();
        meter.add(workload, more, nowMillis);
    }

    /** Returns when consumption was last reported, or 0. */
    synchronized long usedMillis() {
        return meter.lastMillis();
    }

    synchronized GroupReport report(GroupId id, double cpuCost, long nowMillis) {
        return new GroupReport(
                id,
                message(false),
                tokens.demand(),
                tokens.override().fillRate(),
                (double) tokens.override().burst(),
                meter.readPeak(nowMillis),
                meter.writePeak(nowMillis),
                meter.totals(cpuCost, nowMillis));
    }

    synchronized void restore(SavedState state) {
        tokens.restore(state.tokens());
        consumption.clear().mergeFrom(TokenAmounts.sanitized(state.consumption()));
    }

    synchronized SavedState state() {
        return new SavedState(tokens.saved(), consumption.build());
    }

    /** Returns whether the group has unsaved state, and clears that flag. */
    synchronized boolean takeDirty() {
        boolean result = dirty;
        dirty = false;
        return result;
    }
}
