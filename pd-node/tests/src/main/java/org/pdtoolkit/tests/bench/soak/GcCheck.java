package org.pdtoolkit.tests.bench.soak;

import static org.pdtoolkit.tests.bench.soak.SoakCluster.require;

import com.google.protobuf.ByteString;
import org.pdtoolkit.wire.pdpb.AdvanceGCSafePointRequest;
import org.pdtoolkit.wire.pdpb.AdvanceGCSafePointResponse;
import org.pdtoolkit.wire.pdpb.AdvanceTxnSafePointRequest;
import org.pdtoolkit.wire.pdpb.AdvanceTxnSafePointResponse;
import org.pdtoolkit.wire.pdpb.GCBarrierInfo;
import org.pdtoolkit.wire.pdpb.GCState;
import org.pdtoolkit.wire.pdpb.GetGCStateRequest;
import org.pdtoolkit.wire.pdpb.GetGCStateResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.SetGCBarrierRequest;
import org.pdtoolkit.wire.pdpb.UpdateServiceGCSafePointRequest;

/**
 * Moves a GC barrier forward and tries to advance the safe points past it. Checks that the barrier
 * is not lost, and that the safe points neither pass it nor go back.
 */
final class GcCheck {
    private static final String BARRIER = "soak";
    private static final long FAR_AHEAD = 1_000_000;
    private static final long SERVICE_TTL_SECONDS = 5;

    private final SoakCluster cluster;
    private final Violations violations;
    private final Register barrier = new Register();
    private long txnSafePoint;
    private long gcSafePoint;
    private volatile long advances;

    GcCheck(SoakCluster cluster, Violations violations) {
        this.cluster = cluster;
        this.violations = violations;
    }

    void step() {
        PDGrpc.PDBlockingStub pd = cluster.pd();
        verify(pd);
        long barrierTs = barrier.next();
        require(
                pd.setGCBarrier(
                                SetGCBarrierRequest.newBuilder()
                                        .setHeader(cluster.header())
                                        .setBarrierId(BARRIER)
                                        .setBarrierTs(barrierTs)
                                        .setTtlSeconds(Long.MAX_VALUE)
                                        .build())
                        .getHeader());
        barrier.acknowledged(barrierTs);
        // A short-lived service, such as a backup. Its record must disappear after it expires.
        require(
                pd.updateServiceGCSafePoint(
                                UpdateServiceGCSafePointRequest.newBuilder()
                                        .setHeader(cluster.header())
                                        .setServiceId(
                                                ByteString.copyFromUtf8("backup-" + barrierTs))
                                        .setSafePoint(barrierTs + FAR_AHEAD)
                                        .setTTL(SERVICE_TTL_SECONDS)
                                        .build())
                        .getHeader());
        AdvanceTxnSafePointResponse txn =
                pd.advanceTxnSafePoint(
                        AdvanceTxnSafePointRequest.newBuilder()
                                .setHeader(cluster.header())
                                .setTarget(barrierTs + FAR_AHEAD)
                                .build());
        require(txn.getHeader());
        observe(txn.getNewTxnSafePoint(), gcSafePoint, barrierTs);
        AdvanceGCSafePointResponse gc =
                pd.advanceGCSafePoint(
                        AdvanceGCSafePointRequest.newBuilder()
                                .setHeader(cluster.header())
                                .setTarget(txnSafePoint)
                                .build());
        require(gc.getHeader());
        if (gc.getNewGcSafePoint() > gcSafePoint) {
            advances++;
        }
        observe(txnSafePoint, gc.getNewGcSafePoint(), barrierTs);
    }

    private void verify(PDGrpc.PDBlockingStub pd) {
        GetGCStateResponse response =
                pd.getGCState(GetGCStateRequest.newBuilder().setHeader(cluster.header()).build());
        require(response.getHeader());
        GCState state = response.getGcState();
        long barrierTs =
                state.getGcBarriersList().stream()
                        .filter(info -> info.getBarrierId().equals(BARRIER))
                        .mapToLong(GCBarrierInfo::getBarrierTs)
                        .findFirst()
                        .orElse(0);
        if (!barrier.accepts(value -> value == barrierTs)) {
            violations.add("the GC barrier is at " + barrierTs + "; expected " + barrier);
        }
        observe(state.getTxnSafePoint(), state.getGcSafePoint(), barrierTs);
    }

    private void observe(long txn, long gc, long barrierTs) {
        if (txn < txnSafePoint || gc < gcSafePoint) {
            violations.add(
                    "the txn and GC safe points went back from %d and %d to %d and %d"
                            .formatted(txnSafePoint, gcSafePoint, txn, gc));
        }
        if (txn > barrierTs || gc > txn) {
            violations.add(
                    "GC safe point %d, txn safe point %d and barrier %d are out of order"
                            .formatted(gc, txn, barrierTs));
        }
        txnSafePoint = txn;
        gcSafePoint = gc;
    }

    long advances() {
        return advances;
    }
}
