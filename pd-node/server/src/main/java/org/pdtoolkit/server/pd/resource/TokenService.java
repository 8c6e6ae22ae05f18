package org.pdtoolkit.server.pd.resource;

import org.pdtoolkit.server.errors.Refusal;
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
 * Gives tokens to TiDB servers and takes in what they have used.
 *
 * <p>Thread: any; never blocks.
 */
public final class TokenService {
    private final ResourceGroups groups;

    public TokenService(ResourceGroups groups) {
        this.groups = groups;
    }

    /**
     * Answers for every group that exists, in the order of the request.
     *
     * @throws Refusal a part of it contradicts itself
     */
    public TokenBucketsResponse answer(TokenBucketsRequest request) {
        TokenBucketsResponse.Builder response = TokenBucketsResponse.newBuilder();
        for (TokenBucketRequest item : request.getRequestsList()) {
            GroupId id =
                    new GroupId(
                            GroupId.keyspaceOf(item.hasKeyspaceId(), item.getKeyspaceId()),
                            item.getResourceGroupName());
            Group group = groups.find(id);
            if (group == null) {
                continue;
            }
            if (item.getIsBackground() && item.getIsTiflash()) {
                throw new Refusal(DataErrors.BACKGROUND_TIFLASH);
            }
            group.consumed(item.getConsumptionSinceLastRequest());
            if (!item.getIsBackground()) {
                response.addResponses(granted(id, group, item, request));
            }
        }
        return response.build();
    }

    private TokenBucketResponse granted(
            GroupId id, Group group, TokenBucketRequest item, TokenBucketsRequest request) {
        TokenBucketResponse.Builder response =
                TokenBucketResponse.newBuilder()
                        .setResourceGroupName(id.name())
                        .setKeyspaceId(Group.of(id));
        for (RequestUnitItem wanted : item.getRuItems().getRequestRUList()) {
            Grant grant =
                    wanted.getType() != RequestUnitType.RU
                            ? null
                            : group.request(
                                    request.getClientUniqueId(),
                                    wanted.getValue(),
                                    request.getTargetRequestPeriodMs(),
                                    groups.serviceLimit(id.keyspace()),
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
