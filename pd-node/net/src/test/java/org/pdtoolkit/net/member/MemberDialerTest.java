package org.pdtoolkit.net.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.io.entity.EntityTemplate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.http.HttpResult;
import org.pdtoolkit.http.HttpSender;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberListResponse;
import org.pdtoolkit.wire.etcdserverpb.ResponseHeader;

/** Dials real ports, behind which are members of this release, of earlier ones, and strangers. */
class MemberDialerTest {
    private static final long CLUSTER = 7;
    private static final long WANTED = 2;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<String> served = new CopyOnWriteArrayList<>();
    private final MemberDialer dialer =
            MemberDialer.ofMember(Optional.empty(), CLUSTER, member -> false);
    private final MemberConnections connections = dialer.connections("test");

    @AfterEach
    void close() throws Exception {
        connections.close();
        for (AutoCloseable one : opened) {
            one.close();
        }
    }

    /**
     * @param current whether the server responds to probes, unlike etcd and earlier releases
     */
    private ClientPort serve(
            InetSocketAddress address, long clusterId, long memberId, boolean current) {
        String name = clusterId + "/" + memberId;
        BindableService health = new HealthStatusManager().getHealthService();
        BindableService cluster =
                new ClusterGrpc.ClusterImplBase() {
                    @Override
                    public void memberList(
                            MemberListRequest request, StreamObserver<MemberListResponse> client) {
                        client.onNext(
                                MemberListResponse.newBuilder()
                                        .setHeader(
                                                ResponseHeader.newBuilder()
                                                        .setClusterId(clusterId)
                                                        .setMemberId(memberId))
                                        .build());
                        client.onCompleted();
                    }
                };
        ClientPort port =
                ClientPort.start(
                        List.of(address),
                        Optional.empty(),
                        List.of(
                                cluster,
                                current
                                        ? () ->
                                                ServerInterceptors.intercept(
                                                        health,
                                                        MemberProbe.responder(clusterId, memberId))
                                        : health),
                        call -> {
                            served.add(name);
                            return CompletableFuture.completedFuture(HttpReply.empty(204));
                        });
        opened.add(port);
        return port;
    }

    private static Member wanted(InetSocketAddress... addresses) {
        return new Member(
                WANTED,
                "pd2",
                List.of(),
                Stream.of(addresses)
                        .map(address -> "http://127.0.0.1:" + address.getPort())
                        .toList(),
                false);
    }

    private long grpc(Member member) {
        return ClusterGrpc.newBlockingStub(connections.to(member))
                .memberList(MemberListRequest.getDefaultInstance())
                .getHeader()
                .getMemberId();
    }

    private int http(Member member) {
        return connections
                .send(
                        dialer.destination(member),
                        HttpSender.request("POST", "/"),
                        Await.LIMIT,
                        HttpResult::read)
                .join()
                .status();
    }

    /** A socket's timeout covers only reads. */
    @Test
    void aRequestThatCannotBeWrittenTimesOutAndEnds() {
        InetSocketAddress address = Ports.address();
        serve(address, CLUSTER, WANTED, true);
        Member member = wanted(address);
        assertEquals(204, http(member));
        AtomicBoolean writing = new AtomicBoolean();
        ClassicHttpRequest request = HttpSender.request("POST", "/");
        request.setEntity(
                new EntityTemplate(
                        1,
                        null,
                        null,
                        out -> {
                            writing.set(true);
                            while (!Thread.currentThread().isInterrupted()) {
                                LockSupport.park();
                            }
                            writing.set(false);
                            throw new InterruptedIOException();
                        }));

        CompletableFuture<?> response =
                connections.sendWithin(dialer.destination(member), request, Duration.ofSeconds(1));

        assertInstanceOf(
                TimeoutException.class,
                assertThrows(CompletionException.class, response::join).getCause());
        Await.until("the end of the write", () -> !writing.get());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everyUrlIsTriedAndOnlyTheWantedMemberIsCalled(boolean current) throws IOException {
        InetSocketAddress mute = Ports.address();
        opened.add(new ServerSocket(mute.getPort(), 50, mute.getAddress()));
        InetSocketAddress stranger = Ports.address();
        serve(stranger, CLUSTER + 1, WANTED, current);
        InetSocketAddress itself = Ports.address();
        serve(itself, CLUSTER, 1, current);
        InetSocketAddress right = Ports.address();
        serve(right, CLUSTER, WANTED, current);

        Member member = wanted(Ports.address(), mute, stranger, itself, right);
        assertEquals(WANTED, grpc(member));
        assertEquals(204, http(member));
        assertEquals(List.of("7/2"), served);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStrangerThatTakesTheAddressGetsNoRequestAndTheMemberIsFoundAgain(boolean current) {
        InetSocketAddress address = Ports.address();
        Member member = wanted(address);
        ClientPort first = serve(address, CLUSTER, WANTED, current);
        assertEquals(204, http(member));
        first.close();

        ClientPort stranger = serve(address, CLUSTER + 1, WANTED, current);
        for (int i = 0; i < 5; i++) {
            assertTrue(
                    HttpSender.wasNotSent(
                            assertThrows(CompletionException.class, () -> http(member))));
        }
        Status refusal = assertThrows(StatusRuntimeException.class, () -> grpc(member)).getStatus();
        assertEquals(Status.Code.UNAVAILABLE, refusal.getCode());
        assertEquals(
                member.clientUrls().get(0) + ": belongs to another cluster (8, expected 7)",
                refusal.getDescription());
        stranger.close();

        serve(address, CLUSTER, WANTED, current);
        assertEquals(WANTED, grpc(member));
        assertEquals(204, http(member));
        assertEquals(List.of("7/2", "7/2"), served);
    }

    @Test
    void aMemberWithoutAUsableUrlIsUnavailable() {
        for (List<String> urls : List.of(List.<String>of(), List.of("no url"))) {
            Member member = new Member(WANTED, "pd2", List.of(), urls, false);
            assertEquals(
                    Status.Code.UNAVAILABLE,
                    assertThrows(StatusRuntimeException.class, () -> grpc(member))
                            .getStatus()
                            .getCode());
        }
    }
}
