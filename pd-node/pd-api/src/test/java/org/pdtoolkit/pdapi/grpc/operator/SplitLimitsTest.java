package org.pdtoolkit.pdapi.grpc.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.cluster.operator.CommandMessages;
import org.pdtoolkit.cluster.operator.MultiStepRunner;
import org.pdtoolkit.cluster.operator.RegionSplits;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.work.AdapterTimer;
import org.pdtoolkit.pdapi.grpc.CallsPort;
import org.pdtoolkit.schedule.cluster.AffinityGroup;
import org.pdtoolkit.schedule.cluster.AffinityGroups;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;

/** Tests split requests that the PD leader rejects. */
class SplitLimitsTest {
    private static final String REGION =
            "region { id: 2 region_epoch { conf_ver: 1 version: 1 } peers { id: 3 store_id: 1 } } ";

    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final ScriptedScheduling cluster = new ScriptedScheduling();
    private final Cluster state = cluster.scheduling.cluster();
    private final AdapterTimer timer = new AdapterTimer();
    private final CallsPort port =
            new CallsPort(
                    placement,
                    List.of(new SplitCalls(new RegionSplits(cluster, placement, () -> false))));

    SplitLimitsTest() {
        state.settings(
                state.settings()
                        .with(Setting.CLUSTER_VERSION, "8.5.0")
                        .with(Setting.AFFINITY_SCHEDULE_LIMIT, 4L));
        Peer peer = new Peer(3, 1, PeerRole.VOTER, false);
        cluster.submitHeartbeat(
                Region.builder(2).peers(List.of(peer)).leader(peer).reported(true).build());
    }

    @AfterEach
    void close() {
        port.close();
        timer.close();
    }

    private String ask(String fields) {
        return port.call(PDGrpc.getAskBatchSplitMethod(), REGION + fields);
    }

    @Test
    void theLeaderOfAnAffinityRegionIsToldToStopAsking() {
        LabelRule keys =
                LabelRule.of(AffinityGroups.ruleId("g"), AffinityGroups.LABEL, "g", KeySpan.ALL);
        state.labels(state.labels().with(List.of(), List.of(keys)));
        state.affinity().applyStored("g", new AffinityGroup("g", 1, 1, List.of(1L)));

        assertTrue(ask("split_count: 1 reason: ADMIN").contains("new_region_id"));
        assertEquals(List.of(), cluster.scheduling.takeCommands());
        assertTrue(ask("split_count: 1 reason: SIZE").contains("cannot split affinity region"));

        RegionHeartbeatResponse sent =
                CommandMessages.message(cluster.scheduling.takeCommands().get(0)).build();
        assertEquals(3, sent.getTargetPeer().getId());
        assertTrue(sent.hasChangeSplit());
        assertFalse(sent.getChangeSplit().getAutoSplitEnabled());
    }

    @ParameterizedTest
    @ValueSource(longs = {65_537, 4_294_967_295L})
    void tooManyNewRegionsAreRefused(long count) {
        assertTrue(ask("split_count: " + count).contains("id exhausted"));
        assertEquals(0, cluster.scheduling.patrol().check().pendingCount());
    }

    @Test
    void longRequestsAreBoundedInSizeAndTime() {
        MultiStepRunner requests = new MultiStepRunner(cluster, timer);
        CompletableFuture<String> endless =
                requests.run(1 << 20, begun -> "partial", done -> false);

        Throwable refused =
                requests.run(1, begun -> "", done -> true).handle((ok, failure) -> failure).join();
        assertInstanceOf(ApiException.class, refused.getCause());

        cluster.query(
                        running -> {
                            state.now(state.now() + 600_000);
                            return true;
                        })
                .join();
        assertEquals("partial", endless.join());
        assertEquals("next", requests.run(1, begun -> "next", done -> true).join());
    }
}
