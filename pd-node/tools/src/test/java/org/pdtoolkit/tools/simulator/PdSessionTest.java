package org.pdtoolkit.tools.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.pdpb.Error;
import org.pdtoolkit.wire.pdpb.ErrorType;
import org.pdtoolkit.wire.pdpb.GetGCSafePointRequest;
import org.pdtoolkit.wire.pdpb.GetGCSafePointResponse;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.Member;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.ResponseHeader;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatResponse;

/** Tests how the simulated stores treat PD's responses to their periodic requests. */
@Tag("slow")
class PdSessionTest {
    /** A PD that refuses every store heartbeat, and GetGCSafePoint while the safe point is 0. */
    private static final class ScriptedPd extends PDGrpc.PDImplBase {
        private volatile String url = "";
        private volatile long safePoint;
        private volatile boolean membersChanged;

        private static <T> void respond(StreamObserver<T> to, T response) {
            to.onNext(response);
            to.onCompleted();
        }

        private static ResponseHeader error(String message) {
            return ResponseHeader.newBuilder()
                    .setError(Error.newBuilder().setType(ErrorType.UNKNOWN).setMessage(message))
                    .build();
        }

        @Override
        public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> to) {
            Member self = Member.newBuilder().addClientUrls(url).build();
            respond(to, GetMembersResponse.newBuilder().addMembers(self).setLeader(self).build());
        }

        @Override
        public void storeHeartbeat(
                StoreHeartbeatRequest request, StreamObserver<StoreHeartbeatResponse> to) {
            respond(to, StoreHeartbeatResponse.newBuilder().setHeader(error("not found")).build());
        }

        @Override
        public void getGCSafePoint(
                GetGCSafePointRequest request, StreamObserver<GetGCSafePointResponse> to) {
            if (membersChanged) {
                to.onError(Status.UNAVAILABLE.asException());
                return;
            }
            GetGCSafePointResponse.Builder response =
                    GetGCSafePointResponse.newBuilder().setSafePoint(safePoint);
            respond(to, (safePoint == 0 ? response.setHeader(error("held")) : response).build());
        }
    }

    private final ScriptedPd leader = new ScriptedPd();
    private final BlockingQueue<Runnable> responses = new LinkedBlockingQueue<>();

    private void poll(PdSession pd, long safePoint) throws InterruptedException {
        leader.safePoint = safePoint;
        pd.reportStores();
        responses.take().run();
        responses.take().run();
        pd.throwIfFailed();
    }

    /** The scripted PD ends each region heartbeat stream at once, as unimplemented. */
    @Test
    void storesReconnectOnlyWhenTheySendOnAnEndedStreamOrTheirPollFails()
            throws InterruptedException {
        MemberConnections channels = MemberDialer.ofClient(Optional.empty()).connections("test");
        try (ClientPort port =
                ClientPorts.open(
                        List.of(leader),
                        call -> CompletableFuture.completedStage(HttpReply.empty(404)))) {
            leader.url = "http://127.0.0.1:" + port.addresses().get(0).getPort();
            try (PdSession pd = new PdSession(List.of(leader.url), channels, responses::add)) {
                SimCluster cluster = new SimCluster(new SimCluster.Load(96, 0), pd);
                cluster.add(new SimStore(7, 1, 1_000));
                Region.Builder meta = Region.newBuilder().setId(2);
                meta.addPeersBuilder().setId(3).setStoreId(7);
                SimRegion region = new SimRegion(meta.build(), 3, 1);
                cluster.add(region);
                pd.serve(cluster);
                connect(pd);

                pd.report(region);
                responses.take().run();
                poll(pd, 1);
                assertTrue(pd.connected());
                assertFalse(pd.report(region));
                assertFalse(pd.connected());

                connect(pd);
                leader.membersChanged = true;
                poll(pd, 1);
                assertFalse(pd.connected());
            }
        }
    }

    private static void connect(PdSession pd) {
        while (!pd.connected()) {
            pd.connect();
        }
    }

    @Test
    void logsErrorsAndFailsOnLowerSafePointUnlessRestarted() throws InterruptedException {
        MemberConnections channels = MemberDialer.ofClient(Optional.empty()).connections("test");
        try (ClientPort port =
                ClientPorts.open(
                        List.of(leader),
                        call -> CompletableFuture.completedStage(HttpReply.empty(404)))) {
            leader.url = "http://127.0.0.1:" + port.addresses().get(0).getPort();
            try (PdSession pd = new PdSession(List.of(leader.url), channels, responses::add)) {
                SimCluster cluster = new SimCluster(new SimCluster.Load(96, 0), pd);
                SimStore store = new SimStore(7, 1, 1_000);
                cluster.add(store);
                List<String> log = new ArrayList<>();
                pd.serve(cluster);
                pd.onErrorResponse(log::add);
                connect(pd);

                poll(pd, 200);
                poll(pd, 0);
                poll(pd, 0);
                assertEquals(
                        List.of(
                                "store 1: StoreHeartbeat failed: not found",
                                "store 1: GetGCSafePoint failed: held"),
                        log);
                assertFalse(store.acknowledged);

                cluster.restart(store, PdSession.millis());
                poll(pd, 100);
                String failure =
                        assertThrows(StoresException.class, () -> poll(pd, 99)).getMessage();
                assertTrue(
                        failure.contains("99, which is below its current safe point 100"), failure);
            }
        }
    }
}
