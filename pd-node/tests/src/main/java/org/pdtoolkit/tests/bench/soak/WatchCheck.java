package org.pdtoolkit.tests.bench.soak;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchCreateRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchGrpc;
import org.pdtoolkit.wire.etcdserverpb.WatchRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchResponse;
import org.pdtoolkit.wire.mvccpb.Event;
import org.pdtoolkit.wire.mvccpb.KeyValue;

/**
 * An etcd client of one member. It writes a key, reads it at another member, and watches the keys
 * of all such clients. The watch must deliver every version once and in order, also when it is
 * resumed after a fault.
 */
final class WatchCheck {
    private static final ByteString PREFIX = ByteString.copyFromUtf8("watched/");
    private static final ByteString PREFIX_END = ByteString.copyFromUtf8("watched0");

    private final SoakCluster cluster;
    private final String member;
    private final Violations violations;
    private final Map<ByteString, Long> versions = new HashMap<>();
    private BlockingClientCall<WatchRequest, WatchResponse> watch;

    /** The revision of the last event, or 0 before the first write. */
    private long seen;

    private volatile long events;

    WatchCheck(SoakCluster cluster, String member, Violations violations) {
        this.cluster = cluster;
        this.member = member;
        this.violations = violations;
    }

    void step() throws IOException {
        try {
            ByteString key = PREFIX.concat(ByteString.copyFromUtf8(member));
            long revision =
                    kv(member)
                            .put(PutRequest.newBuilder().setKey(key).setValue(key).build())
                            .getHeader()
                            .getRevision();
            awaitEvent(revision);
            verifyRead(key, revision);
        } catch (StatusException
                | StatusRuntimeException
                | TimeoutException
                | InterruptedException e) {
            if (watch != null) {
                watch.cancel("the watch will be resumed", null);
                watch = null;
            }
            throw new IOException(e);
        }
    }

    private Channel channel(String name) {
        return cluster.endpoints().channel(cluster.local().clientUrl(name));
    }

    private KVGrpc.KVBlockingStub kv(String name) {
        return KVGrpc.newBlockingStub(channel(name))
                .withDeadlineAfter(SoakCluster.CALL_SECONDS, TimeUnit.SECONDS);
    }

    private void verifyRead(ByteString key, long revision) {
        String other = SoakCluster.MEMBERS.get((int) (revision % SoakCluster.MEMBERS.size()));
        RangeRequest read = RangeRequest.newBuilder().setKey(key).build();
        if (kv(other).range(read).getKvsList().stream()
                .noneMatch(kv -> kv.getModRevision() >= revision)) {
            violations.add("a read at " + other + " misses the write of revision " + revision);
        }
    }

    private void awaitEvent(long revision)
            throws StatusException, TimeoutException, InterruptedException {
        seen = seen == 0 ? revision - 1 : seen;
        if (watch == null) {
            watch = WatchGrpc.newBlockingV2Stub(channel(member)).watch();
            WatchCreateRequest.Builder create =
                    WatchCreateRequest.newBuilder()
                            .setKey(PREFIX)
                            .setRangeEnd(PREFIX_END)
                            .setStartRevision(seen + 1);
            watch.write(
                    WatchRequest.newBuilder().setCreateRequest(create).build(),
                    SoakCluster.CALL_SECONDS,
                    TimeUnit.SECONDS);
        }
        while (seen < revision) {
            WatchResponse response = watch.read(SoakCluster.CALL_SECONDS, TimeUnit.SECONDS);
            if (response == null || response.getCanceled()) {
                throw new IllegalStateException(member + " ended the watch: " + response);
            }
            for (Event event : response.getEventsList()) {
                verify(event.getKv());
            }
        }
    }

    private void verify(KeyValue next) {
        Long before = versions.put(next.getKey(), next.getVersion());
        if (next.getModRevision() <= seen || before != null && next.getVersion() != before + 1) {
            violations.add(
                    "the watch at %s delivered %s after version %s and revision %d"
                            .formatted(member, next, before, seen));
        }
        seen = next.getModRevision();
        events++;
    }

    long events() {
        return events;
    }
}
