package org.pdtoolkit.tests.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.process.EtcdSession;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.wire.pdpb.AllocIDRequest;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/**
 * Tests PD's gRPC and HTTP APIs through a proxy. A follower always forwards HTTP requests to the
 * leader. It forwards gRPC calls only if the client names the leader, as PD's clients do.
 */
class PdProxyTest {
    private static final Metadata.Key<String> FORWARDED_HOST =
            Metadata.Key.of("pd-forwarded-host", Metadata.ASCII_STRING_MARSHALLER);

    @TempDir static Path directory;
    @AutoClose private static ProcessCluster cluster;
    private static ProxyClient proxy;
    private static ProxyClient reader;
    private static String leader;

    @BeforeAll
    static void start() {
        cluster = new ProcessCluster(ClusterSpec.of(3, directory).hosted().flags(Elections.SLOW));
        cluster.start();
        String endpoints = "--endpoints=" + String.join(",", cluster.clientUrls());
        proxy = ProxyClient.plain(cluster, "proxy", "--proxy=on", endpoints).start();
        reader = ProxyClient.plain(cluster, "reader", "--proxy=readonly", endpoints).start();
        cluster.awaitLeader();
        leader = cluster.leaderUrl();
        proxy.awaitEndpoints(Set.copyOf(cluster.clientUrls()));
        reader.awaitEndpoints(Set.copyOf(cluster.clientUrls()));
    }

    private static Channel toLeader(ProxyClient through) {
        Metadata metadata = new Metadata();
        metadata.put(FORWARDED_HOST, leader);
        return ClientInterceptors.intercept(
                cluster.endpoints().channel(through.url()),
                MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    private static RequestHeader header() {
        return RequestHeader.newBuilder().setClusterId(cluster.endpoints().clusterId()).build();
    }

    private static AllocIDRequest oneId() {
        return AllocIDRequest.newBuilder().setHeader(header()).setCount(1).build();
    }

    @Test
    void grpcCallsAreForwarded() {
        GetMembersResponse members =
                PDGrpc.newBlockingStub(cluster.endpoints().channel(proxy.url()))
                        .withDeadlineAfter(Await.SECONDS, TimeUnit.SECONDS)
                        .getMembers(GetMembersRequest.getDefaultInstance());
        assertEquals(3, members.getMembersCount());
        assertEquals(leader, members.getLeader().getClientUrls(0));
        PDGrpc.PDBlockingStub pd = PDGrpc.newBlockingStub(toLeader(proxy));
        long first = pd.allocID(oneId()).getId();
        assertTrue(pd.allocID(oneId()).getId() > first);
    }

    @Test
    void timestampsPassEvenAReadOnlyProxy() throws Exception {
        long last = 0;
        for (ProxyClient through : List.of(proxy, reader, proxy)) {
            BlockingQueue<TsoResponse> answers = new ArrayBlockingQueue<>(10);
            StreamObserver<TsoRequest> stream =
                    PDGrpc.newStub(toLeader(through)).tso(into(answers));
            for (int i = 0; i < 3; i++) {
                stream.onNext(TsoRequest.newBuilder().setHeader(header()).setCount(10).build());
                TsoResponse answer = answers.poll(Await.SECONDS, TimeUnit.SECONDS);
                long next =
                        (answer.getTimestamp().getPhysical() << 18)
                                + answer.getTimestamp().getLogical();
                assertEquals(10, answer.getCount());
                assertTrue(next >= last + 10, last + " " + next);
                last = next;
            }
            stream.onCompleted();
        }
    }

    private static StreamObserver<TsoResponse> into(BlockingQueue<TsoResponse> answers) {
        return new StreamObserver<>() {
            @Override
            public void onNext(TsoResponse answer) {
                answers.add(answer);
            }

            @Override
            public void onError(Throwable failure) {
                answers.add(
                        TsoResponse.newBuilder()
                                .setCount(-Status.fromThrowable(failure).getCode().value())
                                .build());
            }

            @Override
            public void onCompleted() {
                // All responses have already been recorded.
            }
        };
    }

    @Test
    void httpRequestsAreForwarded() {
        String name = "\"name\": \"" + cluster.awaitLeader() + "\"";
        assertTrue(proxy.get("/pd/api/v1/leader").body().contains(name));
        for (ProxyClient through : List.of(proxy, reader)) {
            String members = through.get("/pd/api/v1/members").body();
            cluster.clientUrls().forEach(url -> assertTrue(members.contains(url), members));
        }
        String path = "/pd/api/v1/members/name/pd2";
        HttpResponse<String> set = proxy.post(path, "{\"leader-priority\": 1}");
        assertEquals(200, set.statusCode(), set.body());
        assertTrue(proxy.get("/pd/api/v1/members").body().contains("\"leader_priority\": 1"));
    }

    @Test
    void aReadOnlyProxyRejectsWrites() {
        assertEquals(501, reader.post("/pd/api/v1/leader/resign", "").statusCode());
        assertEquals(501, reader.delete("/pd/api/v1/members/name/pd1").statusCode());
        assertEquals(
                "PERMISSION_DENIED this proxy is read-only and does not forward AllocID",
                EtcdSession.refusal(
                        () -> PDGrpc.newBlockingStub(toLeader(reader)).allocID(oneId())));
        assertEquals(3, cluster.endpoints().awaitMembers(reader.url()).getMembersCount());
    }
}
