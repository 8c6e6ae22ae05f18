package org.pdtoolkit.pdapi.http.operator;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.cluster.operator.OperatorRequests;
import org.pdtoolkit.cluster.operator.OperatorRequests.Request;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Ids;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Parses the body of {@code POST /operators}.
 *
 * <p>Source: {@code HandleOperatorCreation} in PD's {@code pkg/schedule/handler/handler.go}. Fields
 * are validated in the same order.
 */
public final class OperatorBodies {
    private static final String REGION = "region_id";
    private static final String NO_REGION = "missing region id";
    private static final String TO_STORE = "invalid store id to transfer peer to";

    private OperatorBodies() {}

    /**
     * Returns the request that the {@code name} field selects.
     *
     * @throws ApiException if a field is missing or invalid
     */
    public static Request parse(Map<String, Object> body) {
        if (!(body.get("name") instanceof String name)) {
            throw new ApiException(RequestErrors.OPERATOR_FIELD, "missing operator name");
        }
        return switch (name) {
            case "transfer-leader" -> transferLeader(body);
            case "transfer-region" -> transferRegion(body);
            case "transfer-peer" -> transferPeer(body);
            case "add-peer" -> addPeer(body, PeerRole.VOTER);
            case "add-learner" -> addPeer(body, PeerRole.LEARNER);
            case "remove-peer" -> removePeer(body);
            case "merge-region" -> merge(body);
            case "split-region" -> split(body);
            case "scatter-region" -> scatter(body);
            default -> throw new ApiException(RequestErrors.OPERATOR_FIELD, "unknown operator");
        };
    }

    private static long number(Map<String, Object> body, String name, String missing) {
        Long id = Ids.of(body.get(name));
        if (id == null) {
            throw new ApiException(
                    RequestErrors.OPERATOR_FIELD,
                    body.get(name) instanceof Number
                            ? "invalid " + name + ": expected an unsigned 64-bit integer"
                            : missing);
        }
        return id;
    }

    private static Rule.Role role(String name) {
        return Rule.Role.of(name)
                .orElseThrow(() ->
                        new ApiException(
                                RequestErrors.OPERATOR_FIELD,
                                "invalid peer role '"
                                        + name
                                        + "': expected leader, voter,"
                                        + " follower or learner"));
    }

    private static Request transferLeader(Map<String, Object> body) {
        return new OperatorRequests.TransferLeader(
                number(body, REGION, NO_REGION),
                number(body, "to_store_id", "missing store id to transfer leader to"));
    }

    private static Request transferRegion(Map<String, Object> body) {
        long regionId = number(body, REGION, NO_REGION);
        List<Long> ids = Ids.ofList(body.get("to_store_ids"));
        if (ids == null) {
            throw new ApiException(
                    RequestErrors.OPERATOR_FIELD, "invalid store ids to transfer region to");
        }
        if (ids.isEmpty()) {
            throw new ApiException(
                    RequestErrors.OPERATOR_FIELD, "missing store ids to transfer region to");
        }
        List<?> roles = body.get("peer_roles") instanceof List<?> given ? given : List.of();
        Map<Long, Rule.Role> targets = new TreeMap<>(Long::compareUnsigned);
        for (int i = 0; i < ids.size(); i++) {
            Object role = roles.size() == ids.size() ? roles.get(i) : null;
            targets.put(
                    ids.get(i), role instanceof String text && !text.isEmpty() ? role(text) : null);
        }
        return new OperatorRequests.TransferRegion(regionId, targets);
    }

    private static Request transferPeer(Map<String, Object> body) {
        return new OperatorRequests.TransferPeer(
                number(body, REGION, NO_REGION),
                number(body, "from_store_id", "invalid store id to transfer peer from"),
                number(body, "to_store_id", TO_STORE));
    }

    private static Request addPeer(Map<String, Object> body, PeerRole role) {
        return new OperatorRequests.AddPeer(
                number(body, REGION, NO_REGION), number(body, "store_id", TO_STORE), role);
    }

    private static Request removePeer(Map<String, Object> body) {
        return new OperatorRequests.RemovePeer(
                number(body, REGION, NO_REGION), number(body, "store_id", TO_STORE));
    }

    private static Request merge(Map<String, Object> body) {
        return new OperatorRequests.Merge(
                number(body, "source_region_id", NO_REGION),
                number(body, "target_region_id", "invalid target region id to merge to"));
    }

    private static Request split(Map<String, Object> body) {
        long regionId = number(body, REGION, NO_REGION);
        if (!(body.get("policy") instanceof String policy)) {
            throw new ApiException(RequestErrors.OPERATOR_FIELD, "missing split policy");
        }
        List<String> hexKeys = new ArrayList<>();
        for (Object key : body.get("keys") instanceof List<?> given ? given : List.of()) {
            if (!(key instanceof String text)) {
                throw new ApiException(RequestErrors.OPERATOR_FIELD, "bad format keys");
            }
            hexKeys.add(text);
        }
        return new OperatorRequests.Split(regionId, policy, hexKeys);
    }

    private static Request scatter(Map<String, Object> body) {
        String group = body.get("group") instanceof String text ? text : "";
        return new OperatorRequests.ScatterRegion(number(body, REGION, NO_REGION), group);
    }
}
