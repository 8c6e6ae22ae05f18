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
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.RequestErrors;

/**
 * The operators that an administrator or a client can request. Admin operators are urgent: store
 * limits do not delay them.
 *
 * <p>Source: {@code HandleOperatorCreation} in PD's {@code pkg/schedule/handler/handler.go}.
 * Requests are validated in the same order.
 */
public final class OperatorRequests {

    private OperatorRequests() {}

    /** A parsed request that has not yet been validated against the cluster state. */
    public sealed interface Request {
        /**
         * Validates the request and builds its operators without starting them. Must be called on
         * the "regions" thread. Returns none for a scatter request, because choosing its stores
         * changes the scatterer's state.
         *
         * @throws ApiException if the request conflicts with the current cluster state
         * @throws OperatorRefused if the operator cannot be built
         */
        List<Operator> plan(Scheduling state);

        /** Validates the request like {@link #plan} and starts its operators. */
        default void start(Scheduling state) {
            if (!state.operators().add(plan(state))) {
                throw new ApiException(RequestErrors.OPERATOR_EXISTS);
            }
        }
    }

    /** Transfers leadership to the voter on another store. */
    public record TransferLeader(long regionId, long toStore) implements Request {
        @Override
        public List<Operator> plan(Scheduling state) {
            Region region = region(state.cluster(), regionId);
            Peer peer = region.peerOn(toStore);
            if (peer == null || peer.isLearner()) {
                throw noPeer("voter", toStore);
            }
            Operator operator =
                    OperatorFactory.transferLeader(
                            state.cluster(),
                            region,
                            "admin-transfer-leader",
                            toStore,
                            OperatorKind.ADMIN);
            return List.of(operator);
        }
    }

    /**
     * Moves all peers of a region to the given stores.
     *
     * @param roles the role by store id; null means voter and is allowed only while placement rules
     *     are disabled
     */
    public record TransferRegion(long regionId, Map<Long, Rule.Role> roles) implements Request {
        @Override
        public List<Operator> plan(Scheduling state) {
            Cluster cluster = state.cluster();
            Region region = region(cluster, regionId);
            if (cluster.settings().enabled(Setting.ENABLE_PLACEMENT_RULES)
                    && roles.containsValue(null)) {
                throw new ApiException(RequestErrors.ROLES_MISSING);
            }
            roles.keySet().forEach(id -> checkStore(cluster, id));
            Map<Long, Rule.Role> targets = new TreeMap<>(Long::compareUnsigned);
            roles.forEach((id, role) -> targets.put(id, role == null ? Rule.Role.VOTER : role));
            Operator operator =
                    OperatorFactory.moveRegion(
                            cluster, region, "admin-move-region", targets, OperatorKind.ADMIN);
            return List.of(operator);
        }
    }

    /** Moves one peer to another store and keeps its role. */
    public record TransferPeer(long regionId, long fromStore, long toStore) implements Request {
        @Override
        public List<Operator> plan(Scheduling state) {
            Cluster cluster = state.cluster();
            Region region = region(cluster, regionId);
            Peer old = region.peerOn(fromStore);
            if (old == null) {
                throw noPeer("peer", fromStore);
            }
            checkStore(cluster, toStore);
            Peer peer = new Peer(0, toStore, old.role(), old.witness());
            Operator operator =
                    OperatorFactory.movePeer(
                            cluster,
                            region,
                            "admin-move-peer",
                            fromStore,
                            peer,
                            OperatorKind.ADMIN);
            return List.of(operator);
        }
    }

    /** Adds a voter or a learner. */
    public record AddPeer(long regionId, long storeId, PeerRole role) implements Request {
        @Override
        public List<Operator> plan(Scheduling state) {
            Cluster cluster = state.cluster();
            Region region = region(cluster, regionId);
            if (region.peerOn(storeId) != null) {
                throw new ApiException(RequestErrors.PEER_EXISTS, Long.toUnsignedString(storeId));
            }
            checkStore(cluster, storeId);
            String description = role == PeerRole.LEARNER ? "admin-add-learner" : "admin-add-peer";
            Peer peer = new Peer(0, storeId, role, false);
            return List.of(
                    OperatorFactory.addPeer(
                            cluster, region, description, peer, OperatorKind.ADMIN));
        }
    }

    /** Removes the region's peer from a store. */
    public record RemovePeer(long regionId, long storeId) implements Request {
        @Override
        public List<Operator> plan(Scheduling state) {
            Region region = region(state.cluster(), regionId);
            if (region.peerOn(storeId) == null) {
                throw noPeer("peer", storeId);
            }
            Operator operator =
                    OperatorFactory.removePeer(
                            state.cluster(),
                            region,
                            "admin-remove-peer",
                            storeId,
                            OperatorKind.ADMIN);
            return List.of(operator);
        }
    }

    /** Merges a region into an adjacent region. Both must be healthy and fully replicated. */
    public record Merge(long sourceId, long targetId) implements Request {
        @Override
        public List<Operator> plan(Scheduling state) {
            Cluster cluster = state.cluster();
            Region source = region(cluster, sourceId);
            Region target = region(cluster, targetId);
            for (Region one : List.of(source, target)) {
                if (!one.healthy() || !Replicas.fullyReplicated(cluster, one)) {
                    throw new ApiException(
                            RequestErrors.REGION_ABNORMAL, Long.toUnsignedString(one.id()));
                }
            }
            if (!follows(source, target) && !follows(target, source)) {
                throw new ApiException(RequestErrors.REGION_NOT_ADJACENT);
            }
            return OperatorFactory.mergePair(
                    cluster, source, target, "admin-merge-region", OperatorKind.ADMIN);
        }
    }

    /**
     * Splits a region. As in PD, the policy and the keys are parsed only after the region is found.
     */
    public record Split(long regionId, String policyName, List<String> hexKeys) implements Request {
        @Override
        public List<Operator> plan(Scheduling state) {
            Cluster cluster = state.cluster();
            Region region = region(cluster, regionId);
            Command.SplitPolicy policy = policy(policyName);
            List<Bytes> keys = new ArrayList<>();
            if (policy == Command.SplitPolicy.USE_KEY) {
                hexKeys.forEach(hex -> keys.add(key(hex)));
                checkSplitKeys(region, keys);
            }
            Operator operator =
                    OperatorFactory.split(
                            cluster,
                            region,
                            "admin-split-region",
                            policy,
                            keys,
                            OperatorKind.ADMIN);
            return List.of(operator);
        }
    }

    /** Scatters one region on request of an administrator. Hot regions are rejected. */
    public record ScatterRegion(long regionId, String group) implements Request {
        @Override
        public List<Operator> plan(Scheduling state) {
            coldRegion(state);
            return List.of();
        }

        private Region coldRegion(Scheduling state) {
            Region region = region(state.cluster(), regionId);
            if (state.cluster().hot().hot(regionId)) {
                throw new ApiException(RequestErrors.REGION_HOT, Long.toUnsignedString(regionId));
            }
            return region;
        }

        @Override
        public void start(Scheduling state) {
            Operator operator = state.scatter().scatter(coldRegion(state), group, false);
            if (operator != null && !state.scatter().start(operator)) {
                throw new ApiException(RequestErrors.OPERATOR_EXISTS);
            }
        }
    }

    /**
     * Scatters one region for the single-region form of the {@code ScatterRegion} call, which old
     * clients use.
     *
     * @param fallback the client's copy of the region, used if the region is not cached yet; may be
     *     null
     */
    public record LegacyScatter(
            long regionId, Region fallback, String group, boolean skipStoreLimit)
            implements Request {
        @Override
        public List<Operator> plan(Scheduling state) {
            return List.of();
        }

        @Override
        public void start(Scheduling state) {
            Region cached = state.cluster().regions().get(regionId);
            Region region = cached == null ? fallback : cached;
            if (region == null) {
                throw new ApiException(ClusterErrors.OPERATOR_REGION_UNKNOWN);
            }
            Operator operator;
            try {
                operator = state.scatter().scatter(region, group, skipStoreLimit);
            } catch (OperatorRefused e) {
                if (e.retryable()) {
                    throw e;
                }
                throw new ApiException(ClusterErrors.OPERATOR_REFUSED, e.getMessage());
            }
            if (operator != null && !state.scatter().start(operator)) {
                throw new ApiException(ClusterErrors.OPERATOR_NOT_ADDED);
            }
        }
    }

    private static Region region(Cluster cluster, long id) {
        Region region = cluster.regions().get(id);
        if (region == null) {
            throw new ApiException(RequestErrors.REGION_UNKNOWN, Long.toUnsignedString(id));
        }
        return region;
    }

    private static void checkStore(Cluster cluster, long id) {
        Store store = cluster.stores().get(id);
        String name = Long.toUnsignedString(id);
        if (store == null) {
            throw new ApiException(RequestErrors.STORE_UNKNOWN, name);
        }
        if (store.removed()) {
            throw new ApiException(RequestErrors.STORE_REMOVED, name);
        }
        if (store.silentMillis(cluster.now()) > Store.UNHEALTHY_MILLIS) {
            throw new ApiException(RequestErrors.STORE_UNHEALTHY, name);
        }
    }

    private static ApiException noPeer(String what, long storeId) {
        return new ApiException(RequestErrors.NO_PEER, what, Long.toUnsignedString(storeId));
    }

    /**
     * Returns whether {@code next} starts where {@code before} ends. An empty key does not count:
     * the last region's end key and the first region's start key are both empty, but those regions
     * are not adjacent.
     */
    private static boolean follows(Region next, Region before) {
        return !next.startKey().isEmpty() && next.startKey().equals(before.endKey());
    }

    /**
     * Rejects split keys for which TiKV would refuse the whole split. Without this check, the
     * operator would run until it times out.
     */
    private static void checkSplitKeys(Region region, List<Bytes> keys) {
        if (keys.stream().allMatch(region.startKey()::equals)) {
            throw new ApiException(
                    RequestErrors.OPERATOR_FIELD,
                    "split policy usekey needs a key that is not the region's start key");
        }
        for (Bytes key : keys) {
            if (!region.contains(key)) {
                throw new ApiException(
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
        throw new ApiException(RequestErrors.SPLIT_POLICY, name);
    }

    private static Bytes key(String hex) {
        try {
            return Bytes.wrap(HexFormat.of().parseHex(hex));
        } catch (IllegalArgumentException e) {
            throw new ApiException(RequestErrors.SPLIT_KEY, hex);
        }
    }
}
