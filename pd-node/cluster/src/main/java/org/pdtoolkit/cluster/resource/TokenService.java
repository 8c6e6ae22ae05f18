package org.pdtoolkit.cluster.resource;

import java.util.HashMap;
import java.util.Map;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.resource_manager.GrantedRUTokenBucket;
import org.pdtoolkit.wire.resource_manager.RequestUnitItem;
import org.pdtoolkit.wire.resource_manager.RequestUnitType;
import org.pdtoolkit.wire.resource_manager.TokenBucket;
import org.pdtoolkit.wire.resource_manager.TokenBucketRequest;
import org.pdtoolkit.wire.resource_manager.TokenBucketResponse;
import org.pdtoolkit.wire.resource_manager.TokenBucketsRequest;
import org.pdtoolkit.wire.resource_manager.TokenBucketsResponse;
import org.pdtoolkit.wire.resource_manager.TokenLimitSettings;

/**
 * Grants tokens to TiDB servers and records their consumption.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class TokenService {
    /**
     * The maximum interval that a client may declare between its token requests. The cap is needed
     * because a client may borrow a whole interval's tokens. Real clients declare 5 s.
     */
    private static final long PERIOD_MILLIS_MAX = 60_000;

    /**
     * Maximum token requests per group in one message. Real clients send only one. The limit bounds
     * CPU time, because each request costs time proportional to the group's client count.
     */
    private static final int GROUP_REQUESTS_MAX = 64;

    private final ResourceGroups groups;

    public TokenService(ResourceGroups groups) {
        this.groups = groups;
    }

    /**
     * Returns a response for every requested group that exists, in request order. An amount that is
     * NaN, infinite or negative counts as 0, because an error would end the stream for all of the
     * client's groups.
     *
     * @throws ApiException if an item is marked both background and TiFlash, or a group has too
     *     many requests
     */
    public TokenBucketsResponse acquire(TokenBucketsRequest request) {
        checkRepetitions(request);
        TokenBucketsResponse.Builder response = TokenBucketsResponse.newBuilder();
        for (TokenBucketRequest item : request.getRequestsList()) {
            GroupId id = id(item);
            Group group = groups.find(id);
            if (group == null) {
                continue;
            }
            if (item.getIsBackground() && item.getIsTiflash()) {
                throw new ApiException(DataErrors.BACKGROUND_TIFLASH);
            }
            if (item.hasConsumptionSinceLastRequest()) {
                group.addConsumption(
                        workload(item), item.getConsumptionSinceLastRequest(), groups.nowMillis());
            }
            if (!item.getIsBackground()) {
                response.addResponses(granted(id, group, item, request));
            }
        }
        return response.build();
    }

    private static GroupReport.Workload workload(TokenBucketRequest item) {
        if (item.getIsTiflash()) {
            return GroupReport.Workload.TIFLASH;
        }
        return item.getIsBackground()
                ? GroupReport.Workload.BACKGROUND
                : GroupReport.Workload.FOREGROUND;
    }

    private static GroupId id(TokenBucketRequest item) {
        return new GroupId(
                GroupId.keyspaceOf(item.hasKeyspaceId(), item.getKeyspaceId()),
                item.getResourceGroupName());
    }

    private static void checkRepetitions(TokenBucketsRequest request) {
        Map<GroupId, Integer> counts = new HashMap<>();
        for (TokenBucketRequest item : request.getRequestsList()) {
            int count = counts.merge(id(item), item.getRuItems().getRequestRUCount(), Integer::sum);
            if (count > GROUP_REQUESTS_MAX) {
                throw new ApiException(
                        DataErrors.TOKEN_AMOUNT_INVALID,
                        "number of token requests for one group",
                        count,
                        0,
                        GROUP_REQUESTS_MAX);
            }
        }
    }

    private TokenBucketResponse granted(
            GroupId id, Group group, TokenBucketRequest item, TokenBucketsRequest request) {
        TokenBucketResponse.Builder response =
                TokenBucketResponse.newBuilder()
                        .setResourceGroupName(id.name())
                        .setKeyspaceId(Group.of(id));
        long period = request.getTargetRequestPeriodMs();
        for (RequestUnitItem wanted : item.getRuItems().getRequestRUList()) {
            Grant grant =
                    wanted.getType() != RequestUnitType.RU
                            ? null
                            : group.request(
                                    request.getClientUniqueId(),
                                    TokenAmounts.quantity(wanted.getValue()),
                                    period < 0 || period > PERIOD_MILLIS_MAX
                                            ? PERIOD_MILLIS_MAX
                                            : period,
                                    groups.serviceLimit(id.keyspace()),
                                    groups.clientBudget(),
                                    groups.nowMillis());
            if (grant != null) {
                response.addGrantedRUTokens(message(grant));
            }
        }
        return response.build();
    }

    private static GrantedRUTokenBucket message(Grant grant) {
        TokenLimitSettings limit =
                TokenLimitSettings.newBuilder().setBurstLimit(grant.burst()).build();
        return GrantedRUTokenBucket.newBuilder()
                .setGrantedTokens(
                        TokenBucket.newBuilder().setTokens(grant.tokens()).setSettings(limit))
                .setTrickleTimeMs(grant.trickleMillis())
                .build();
    }
}
