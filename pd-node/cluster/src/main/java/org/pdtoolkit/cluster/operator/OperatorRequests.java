package org.pdtoolkit.cluster.operator;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.operator.Kind;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.operator.Orders;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Ids;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.wire.Refusal;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Starts operators that people ask for by name. They are urgent: no limit of a store holds them up.
 *
 * <p>Source: {@code HandleOperatorCreation} in PD's {@code pkg/schedule/handler/handler.go}, whose
 * order of checks it keeps.
 */
public final class OperatorRequests {
    private static final String REGION = "region_id";
    private static final String NO_REGION = "missing region id";
    private static final String TO_STORE = "invalid store id to transfer peer to";

    private OperatorRequests() {}

    /** A request that is complete, but was not yet compared with the cluster. */
    @FunctionalInterface
    public interface Request {
        /**
         * Thread: "regions".
         *
         * @throws Refusal it does not go with the cluster as it is
         * @throws OperatorRefused so says the scheduling core
         */
        void start(Scheduling state);
    }

    /**
     * @param body the request's fields
     * @throws Refusal something is missing
     */
    public static Request of(Map<String, Object> body) {
        if (!(body.get("name") instanceof String name)) {
            throw new Refusal(RequestErrors.OPERATOR_FIELD, "missing operator name");
        }
        return switch (name) {
            case "transfer-leader" -> transferLeader(body);
            case "transfer-region" -> transferRegion(body);
            case "transfer-peer" -> transferPeer(body);
            case "add-peer" -> addPeer(body, "admin-add-peer", PeerRole.VOTER);
            case "add-learner" -> addPeer(body, "admin-add-learner", PeerRole.LEARNER);
            case "remove-peer" -> removePeer(body);
            case "merge-region" -> merge(body);
            case "split-region" -> split(body);
            case "scatter-region" -> scatter(body);
            default -> throw new Refusal(RequestErrors.OPERATOR_FIELD, "unknown operator");
        };
    }

    private static long number(Map<String, Object> body, String name, String missing) {
        Long id = Ids.of(body.get(name));
        if (id == null) {
            throw new Refusal(
                    RequestErrors.OPERATOR_FIELD,
                    body.get(name) instanceof Number
                            ? "invalid " + name + ": expected an unsigned 64-bit integer"
                            : missing);
        }
        return id;
    }

    private static void start(Scheduling state, List<Operator> operators) {
        if (!state.operators().add(operators)) {
            throw new Refusal(RequestErrors.OPERATOR_EXISTS);
        }
    }

    private static Region region(Cluster cluster, long id) {
        Region region = cluster.regions().get(id);
        if (region == null) {
            throw new Refusal(RequestErrors.REGION_UNKNOWN, Long.toUnsignedString(id));
        }
        return region;
    }

    private static void checkStore(Cluster cluster, long id) {
        Store store = cluster.stores().get(id);
        String name = Long.toUnsignedString(id);
        if (store == null) {
            throw new Refusal(RequestErrors.STORE_UNKNOWN, name);
        }
        if (store.removed()) {
            throw new Refusal(RequestErrors.STORE_REMOVED, name);
        }
        if (store.silentMillis(cluster.now()) > Store.UNHEALTHY_MILLIS) {
            throw new Refusal(RequestErrors.STORE_UNHEALTHY, name);
        }
    }

    private static Refusal noPeer(String what, long storeId) {
        return new Refusal(RequestErrors.NO_PEER, what, Long.toUnsignedString(storeId));
    }

    private static Request transferLeader(Map<String, Object> body) {
        long regionId = number(body, REGION, NO_REGION);
        long to = number(body, "to_store_id", "missing store id to transfer leader to");
        return state -> {
            Region region = region(state.cluster(), regionId);
            Peer peer = region.peerOn(to);
            if (peer == null || peer.isLearner()) {
                throw noPeer("voter", to);
            }
            start(
                    state,
                    List.of(
                            Orders.transferLeader(
                                    state.cluster(),
                                    region,
                                    "admin-transfer-leader",
                                    to,
                                    Kind.ADMIN)));
        };
    }

    private static Request transferRegion(Map<String, Object> body) {
        long regionId = number(body, REGION, NO_REGION);
        List<Long> ids = Ids.ofList(body.get("to_store_ids"));
        if (ids == null) {
            throw new Refusal(
                    RequestErrors.OPERATOR_FIELD, "invalid store ids to transfer region to");
        }
        if (ids.isEmpty()) {
            throw new Refusal(
                    RequestErrors.OPERATOR_FIELD, "missing store ids to transfer region to");
        }
        List<?> roles = body.get("peer_roles") instanceof List<?> given ? given : List.of();
        Map<Long, Rule.Role> wanted = new TreeMap<>(Long::compareUnsigned);
        for (int i = 0; i < ids.size(); i++) {
            Object role = roles.size() == ids.size() ? roles.get(i) : null;
            wanted.put(
                    ids.get(i), role instanceof String text && !text.isEmpty() ? role(text) : null);
        }
        return state -> {
            Cluster cluster = state.cluster();
            Region region = region(cluster, regionId);
            if (cluster.settings().on(Setting.ENABLE_PLACEMENT_RULES)
                    && wanted.containsValue(null)) {
                throw new Refusal(RequestErrors.ROLES_MISSING);
            }
            wanted.keySet().forEach(id -> checkStore(cluster, id));
            wanted.replaceAll((id, role) -> role == null ? Rule.Role.VOTER : role);
            start(
                    state,
                    List.of(
                            Orders.moveRegion(
                                    cluster, region, "admin-move-region", wanted, Kind.ADMIN)));
        };
    }

    private static Rule.Role role(String name) {
        return Rule.Role.of(name)
                .orElseThrow(
                        () ->
                                new Refusal(
                                        RequestErrors.OPERATOR_FIELD,
                                        "invalid peer role '"
                                                + name
                                                + "': expected leader, voter,"
                                                + " follower or learner"));
    }

    private static Request transferPeer(Map<String, Object> body) {
        long regionId = number(body, REGION, NO_REGION);
        long from = number(body, "from_store_id", "invalid store id to transfer peer from");
        long to = number(body, "to_store_id", TO_STORE);
        return state -> {
            Region region = region(state.cluster(), regionId);
            Peer old = region.peerOn(from);
            if (old == null) {
                throw noPeer("peer", from);
            }
            checkStore(state.cluster(), to);
            start(
                    state,
                    List.of(
                            Orders.movePeer(
                                    state.cluster(),
                                    region,
                                    "admin-move-peer",
                                    from,
                                    new Peer(0, to, old.role(), old.witness()),
                                    Kind.ADMIN)));
        };
    }

    private static Request addPeer(Map<String, Object> body, String description, PeerRole role) {
        long regionId = number(body, REGION, NO_REGION);
        long storeId = number(body, "store_id", TO_STORE);
        return state -> {
            Region region = region(state.cluster(), regionId);
            if (region.peerOn(storeId) != null) {
                throw new Refusal(RequestErrors.PEER_EXISTS, Long.toUnsignedString(storeId));
            }
            checkStore(state.cluster(), storeId);
            start(
                    state,
                    List.of(
                            Orders.addPeer(
                                    state.cluster(),
                                    region,
                                    description,
                                    new Peer(0, storeId, role, false),
                                    Kind.ADMIN)));
        };
    }

    private static Request removePeer(Map<String, Object> body) {
        long regionId = number(body, REGION, NO_REGION);
        long storeId = number(body, "store_id", TO_STORE);
        return state -> {
            Region region = region(state.cluster(), regionId);
            if (region.peerOn(storeId) == null) {
                throw noPeer("peer", storeId);
            }
            start(
                    state,
                    List.of(
                            Orders.removePeer(
                                    state.cluster(),
                                    region,
                                    "admin-remove-peer",
                                    storeId,
                                    Kind.ADMIN)));
        };
    }

    private static Request merge(Map<String, Object> body) {
        long sourceId = number(body, "source_region_id", NO_REGION);
        long targetId = number(body, "target_region_id", "invalid target region id to merge to");
        return state -> {
            Cluster cluster = state.cluster();
            Region source = region(cluster, sourceId);
            Region target = region(cluster, targetId);
            for (Region one : List.of(source, target)) {
                if (!one.healthy() || !Replicas.fullyReplicated(cluster, one)) {
                    throw new Refusal(
                            RequestErrors.REGION_ABNORMAL, Long.toUnsignedString(one.id()));
                }
            }
            if (!follows(source, target) && !follows(target, source)) {
                throw new Refusal(RequestErrors.REGION_NOT_ADJACENT);
            }
            start(
                    state,
                    Orders.mergePair(cluster, source, target, "admin-merge-region", Kind.ADMIN));
        };
    }

    /** The first region and the last one both have an empty key, but are no neighbours. */
    private static boolean follows(Region next, Region before) {
        return !next.startKey().isEmpty() && next.startKey().equals(before.endKey());
    }

    private static Request split(Map<String, Object> body) {
        long regionId = number(body, REGION, NO_REGION);
        if (!(body.get("policy") instanceof String name)) {
            throw new Refusal(RequestErrors.OPERATOR_FIELD, "missing split policy");
        }
        List<String> texts = new ArrayList<>();
        for (Object key : body.get("keys") instanceof List<?> given ? given : List.of()) {
            if (!(key instanceof String text)) {
                throw new Refusal(RequestErrors.OPERATOR_FIELD, "bad format keys");
            }
            texts.add(text);
        }
        return state -> {
            Region region = region(state.cluster(), regionId);
            Command.SplitPolicy policy = policy(name);
            List<Bytes> keys = new ArrayList<>();
            if (policy == Command.SplitPolicy.USE_KEY) {
                texts.forEach(text -> keys.add(key(text)));
                checkSplitKeys(region, keys);
            }
            start(
                    state,
                    List.of(
                            Orders.split(
                                    state.cluster(),
                                    region,
                                    "admin-split-region",
                                    policy,
                                    keys,
                                    Kind.ADMIN)));
        };
    }

    /** TiKV refuses the whole split otherwise, and the operator would only time out. */
    private static void checkSplitKeys(Region region, List<Bytes> keys) {
        if (keys.stream().allMatch(region.startKey()::equals)) {
            throw new Refusal(
                    RequestErrors.OPERATOR_FIELD,
                    "policy usekey needs a key that is not the region's start key");
        }
        for (Bytes key : keys) {
            if (!region.contains(key)) {
                throw new Refusal(
                        RequestErrors.OPERATOR_FIELD,
                        "split key %s is not inside region %s [%s, %s)"
                                .formatted(
                                        key.toHex(),
                                        Long.toUnsignedString(region.id()),
                                        region.startKey().toHex(),
                                        region.endKey().toHex()));
            }
        }
    }

    private static Command.SplitPolicy policy(String name) {
        for (Command.SplitPolicy policy : Command.SplitPolicy.values()) {
            if (policy.text().equals(name.toUpperCase(Locale.ROOT))) {
                return policy;
            }
        }
        throw new Refusal(RequestErrors.SPLIT_POLICY, name);
    }

    private static Bytes key(String hex) {
        try {
            return Bytes.wrap(HexFormat.of().parseHex(hex));
        } catch (IllegalArgumentException e) {
            throw new Refusal(RequestErrors.SPLIT_KEY, hex);
        }
    }

    private static Request scatter(Map<String, Object> body) {
        long regionId = number(body, REGION, NO_REGION);
        String group = body.get("group") instanceof String text ? text : "";
        return state -> {
            Region region = region(state.cluster(), regionId);
            if (state.cluster().hot().hot(regionId)) {
                throw new Refusal(RequestErrors.REGION_HOT, Long.toUnsignedString(regionId));
            }
            Operator operator = state.scatter().scatter(region, group, false);
            if (operator != null && !state.scatter().start(operator)) {
                throw new Refusal(RequestErrors.OPERATOR_EXISTS);
            }
        };
    }
}
