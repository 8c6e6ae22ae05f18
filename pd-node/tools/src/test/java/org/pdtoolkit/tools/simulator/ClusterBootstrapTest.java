package org.pdtoolkit.tools.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.net.grpc.MemberChannels;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.AllocIDRequest;
import org.pdtoolkit.wire.pdpb.AllocIDResponse;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.BootstrapResponse;
import org.pdtoolkit.wire.pdpb.Error;
import org.pdtoolkit.wire.pdpb.ErrorType;
import org.pdtoolkit.wire.pdpb.GetAllStoresRequest;
import org.pdtoolkit.wire.pdpb.GetAllStoresResponse;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.IsBootstrappedRequest;
import org.pdtoolkit.wire.pdpb.IsBootstrappedResponse;
import org.pdtoolkit.wire.pdpb.Member;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.PutStoreRequest;
import org.pdtoolkit.wire.pdpb.PutStoreResponse;
import org.pdtoolkit.wire.pdpb.ResponseHeader;

/** Tests bootstrapping a cluster while the PD leader changes. */
@Tag("slow")
class ClusterBootstrapTest {
    private static final ClusterBootstrap.Plan PLAN =
            new ClusterBootstrap.Plan(4, 10, 3, 64, 1_000, 0, 0, false, 0, KeyFormat.DECIMAL);

    private static final CompletionStage<HttpReply> NO_PAGE =
            CompletableFuture.completedStage(HttpReply.empty(404));

    /** A PD that executes each call once and then loses leadership before it responds. */
    private static final class FailoverPd extends PDGrpc.PDImplBase {
        private final Set<String> lost = new HashSet<>();
        private final List<Store> stores = new ArrayList<>();
        private Optional<Store> rival = Optional.empty();
        private String url = "";
        private long lastId;

        private <T> void answer(String call, StreamObserver<T> to, T answer) {
            if (lost.add(call)) {
                to.onError(Status.UNAVAILABLE.withDescription("not leader").asRuntimeException());
            } else {
                to.onNext(answer);
                to.onCompleted();
            }
        }

        @Override
        public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> to) {
            Member self = Member.newBuilder().addClientUrls(url).build();
            answer("members", to, GetMembersResponse.newBuilder().setLeader(self).build());
        }

        @Override
        public void isBootstrapped(
                IsBootstrappedRequest request, StreamObserver<IsBootstrappedResponse> to) {
            boolean begun = !stores.isEmpty();
            answer("is", to, IsBootstrappedResponse.newBuilder().setBootstrapped(begun).build());
        }

        @Override
        public void allocID(AllocIDRequest request, StreamObserver<AllocIDResponse> to) {
            lastId += request.getCount();
            rival.filter(one -> stores.isEmpty()).ifPresent(stores::add);
            answer("ids", to, AllocIDResponse.newBuilder().setId(lastId).build());
        }

        @Override
        public void bootstrap(BootstrapRequest request, StreamObserver<BootstrapResponse> to) {
            BootstrapResponse.Builder answer = BootstrapResponse.newBuilder();
            if (stores.isEmpty()) {
                stores.add(request.getStore());
            } else {
                Error again = Error.newBuilder().setType(ErrorType.ALREADY_BOOTSTRAPPED).build();
                answer.setHeader(ResponseHeader.newBuilder().setError(again));
            }
            answer("bootstrap", to, answer.build());
        }

        @Override
        public void putStore(PutStoreRequest request, StreamObserver<PutStoreResponse> to) {
            stores.removeIf(store -> store.getId() == request.getStore().getId());
            stores.add(request.getStore());
            answer("store", to, PutStoreResponse.getDefaultInstance());
        }

        @Override
        public void getAllStores(
                GetAllStoresRequest request, StreamObserver<GetAllStoresResponse> to) {
            answer("stores", to, GetAllStoresResponse.newBuilder().addAllStores(stores).build());
        }
    }

    private final FailoverPd leader = new FailoverPd();

    private SimCluster found() {
        try (ClientPort port = ClientPorts.open(List.of(leader), call -> NO_PAGE)) {
            leader.url = "http://127.0.0.1:" + port.addresses().get(0).getPort();
            MemberChannels channels = new MemberChannels(Optional.empty());
            try (PdSession pd = new PdSession(List.of(leader.url), channels, Runnable::run)) {
                SimCluster world = new SimCluster(new SimCluster.Load(96, 0), pd);
                new ClusterBootstrap(pd, PLAN).populate(world);
                return world;
            }
        }
    }

    @Test
    void retriesCallsAfterLeaderChange() {
        SimCluster world = found();

        assertEquals(4, leader.stores.size());
        assertEquals(4, world.stores().size());
        assertEquals(10, world.regions().size());
    }

    @Test
    void failsIfAnotherClientBootstrapsFirst() {
        leader.rival = Optional.of(Store.newBuilder().setId(999).build());

        StoresException refusal = assertThrows(StoresException.class, this::found);

        assertTrue(refusal.getMessage().contains("rejected the bootstrap"), refusal.getMessage());
        assertEquals(1, leader.stores.size());
    }
}
