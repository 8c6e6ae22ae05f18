package org.pdtoolkit.cluster.operator;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.cluster.record.StoreVersion;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.placement.PdIds;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.GoText;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.pdpb.SplitID;
import org.pdtoolkit.wire.pdpb.SplitReason;

/**
 * Validates the splits that stores initiate and allocates ids for the new regions and peers. The
 * region cache is updated by the heartbeats that follow a split, not here.
 *
 * <p>Source: {@code HandleAskBatchSplit} and related functions in PD's {@code
 * server/cluster/cluster_worker.go}.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class RegionSplits {
    private static final StoreVersion BATCH_SPLIT = StoreVersion.parse("2.1.0-rc.1");

    /**
     * Maximum number of new regions per call. BR and Lightning split at a few thousand keys at a
     * time.
     */
    private static final int SPLITS_MAX = 1 << 16;

    /** Maximum number of region and peer ids per call. */
    private static final int IDS_MAX = 1 << 19;

    private final PdScheduling cluster;
    private final PdIds ids;
    private final BooleanSupplier paused;

    /**
     * @param paused returns true while the replication mode forbids splits
     */
    public RegionSplits(PdScheduling cluster, PdIds ids, BooleanSupplier paused) {
        this.cluster = cluster;
        this.ids = ids;
        this.paused = paused;
    }

    /** Fails if the cluster version is too old for batch splits. */
    public CompletableFuture<?> requireBatchSplit() {
        return cluster.query(RegionSplits::checkBatchSplit);
    }

    /**
     * Approves a split and returns the ids for the new regions.
     *
     * @param count the unsigned number of new regions
     */
    public CompletableFuture<List<SplitID>> approve(Region region, SplitReason reason, int count) {
        return newIds(region, reason, count)
                .thenCompose(split -> recordSplit(region, reason, split));
    }

    /**
     * Accepts the report of a finished split.
     *
     * @throws ApiException if the regions are not adjacent and in key order
     */
    public CompletableFuture<Void> report(List<Region> parts) {
        checkNeighbours(parts);
        return cluster.query(state -> {
            observe(state, parts);
            return null;
        });
    }

    private static boolean checkBatchSplit(Scheduling state) {
        String version = state.cluster().settings().text(Setting.CLUSTER_VERSION);
        if (StoreVersion.parse(version).compareTo(BATCH_SPLIT) < 0) {
            throw new ApiException(ClusterErrors.BATCH_SPLIT_UNKNOWN, version);
        }
        return true;
    }

    /**
     * Validates the split and allocates one id for each new region, followed by the ids of its
     * peers.
     */
    private CompletableFuture<List<SplitID>> newIds(Region region, SplitReason reason, int count) {
        int each = 1 + region.getPeersCount();
        long all = Integer.toUnsignedLong(count) * each;
        return cluster.query(state -> checkSplit(state, region, reason))
                .thenCompose(allowed -> {
                    if (Integer.toUnsignedLong(count) > SPLITS_MAX || all > IDS_MAX) {
                        throw new ApiException(ErrorCatalogue.ID_EXHAUSTED);
                    }
                    return all == 0
                            ? CompletableFuture.completedFuture(0L)
                            : ids.allocateIds((int) all);
                })
                .thenApply(last -> {
                    List<SplitID> split = new ArrayList<>();
                    for (long id = last - all + 1; split.size() < count; id += each) {
                        SplitID.Builder one = SplitID.newBuilder().setNewRegionId(id);
                        for (int peer = 1; peer < each; peer++) {
                            one.addNewPeerIds(id + peer);
                        }
                        split.add(one.build());
                    }
                    return split;
                });
    }

    private boolean checkSplit(Scheduling state, Region region, SplitReason reason) {
        observe(state, List.of(region));
        Settings settings = state.cluster().settings();
        if (state.cluster().halted()) {
            throw new ApiException(ClusterErrors.SCHEDULING_HALTED);
        }
        if (!settings.enabled(Setting.ENABLE_TIKV_SPLIT_REGION)) {
            throw new ApiException(ClusterErrors.SPLIT_DISABLED);
        }
        org.pdtoolkit.schedule.region.Region known =
                state.cluster().regions().at(RegionMessages.bytes(region.getStartKey()));
        if (known == null) {
            throw new ApiException(
                    ClusterErrors.SPLIT_REGION_UNKNOWN, GoText.trimmed(withHexKeys(region)));
        }
        if (RegionMessages.epoch(region.getRegionEpoch()).behind(known.epoch())) {
            RegionEpoch current = RegionMessages.epoch(known.epoch());
            throw new ApiException(
                    ClusterErrors.SPLIT_EPOCH_OLD,
                    region.hasRegionEpoch() ? GoText.of(region.getRegionEpoch()) : "<nil>",
                    GoText.of(current));
        }
        if (paused.getAsBoolean()) {
            throw new ApiException(ClusterErrors.SPLIT_PAUSED);
        }
        if (reason != SplitReason.ADMIN && state.cluster().affinity().blocksAutoSplit(known)) {
            // Tell the store to stop auto-splitting this region. Otherwise it would request the
            // rejected split again at every split check.
            state.operators().disableAutoSplit(known);
            throw new ApiException(ClusterErrors.SPLIT_OF_GROUP);
        }
        return true;
    }

    private static Region withHexKeys(Region region) {
        return region.toBuilder()
                .setStartKey(hex(region.getStartKey()))
                .setEndKey(hex(region.getEndKey()))
                .build();
    }

    private static ByteString hex(ByteString key) {
        return ByteString.copyFromUtf8(RegionMessages.bytes(key).toHex().toUpperCase(Locale.ROOT));
    }

    /**
     * Records an approved split: temporarily prevents merges of the resulting regions, and queues
     * them for the checkers. After a load-based split, the new regions are also scattered.
     */
    private CompletableFuture<List<SplitID>> recordSplit(
            Region region, SplitReason reason, List<SplitID> split) {
        List<Long> parts = split.stream().map(SplitID::getNewRegionId).toList();
        return cluster.query(state -> {
            List<Long> all = new ArrayList<>(parts);
            all.add(region.getId());
            state.onSplitApproved(region.getId(), region.getRegionEpoch().getVersion());
            state.patrol().check().split(all);
            all.forEach(state.patrol()::checkSoon);
            if (reason == SplitReason.LOAD) {
                state.splitScatter()
                        .split(region.getId(), region.getRegionEpoch().getVersion(), parts);
            }
            return split;
        });
    }

    /**
     * Raises the id allocator above the region and peer ids in these regions, so that those ids are
     * never allocated again.
     */
    private static void observe(Scheduling state, List<Region> regions) {
        for (Region region : regions) {
            if (!state.cluster().ids().observe(RegionMessages.region(region))) {
                throw new ApiException(ErrorCatalogue.ID_EXHAUSTED);
            }
        }
    }

    private static void checkNeighbours(List<Region> regions) {
        boolean fit = regions.size() > 1;
        for (int i = 1; i < regions.size(); i++) {
            Region left = regions.get(i - 1);
            Region right = regions.get(i);
            boolean forwards =
                    right.getEndKey().isEmpty()
                            || RegionMessages.bytes(left.getStartKey())
                                            .compareTo(RegionMessages.bytes(right.getEndKey()))
                                    < 0;
            fit &= left.getEndKey().equals(right.getStartKey()) && forwards;
        }
        if (!fit) {
            throw new ApiException(ClusterErrors.SPLIT_REPORT_INVALID);
        }
    }
}
