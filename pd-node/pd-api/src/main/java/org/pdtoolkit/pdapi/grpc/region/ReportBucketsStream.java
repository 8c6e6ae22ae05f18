package org.pdtoolkit.pdapi.grpc.region;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import org.pdtoolkit.cluster.region.BucketReports;
import org.pdtoolkit.net.grpc.UnaryResponses;
import org.pdtoolkit.pdapi.grpc.Headers;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.pdpb.ReportBucketsRequest;
import org.pdtoolkit.wire.pdpb.ReportBucketsResponse;

/**
 * Serves one {@code ReportBuckets} stream and passes its reports to {@link BucketReports}.
 *
 * <p>Source: {@code ReportBuckets} in PD's {@code server/grpc_service.go}.
 *
 * <p>Runs on the connection's event loop.
 */
final class ReportBucketsStream implements StreamObserver<ReportBucketsRequest> {
    private final PdChecks checks;
    private final BucketReports reports;
    private final StreamObserver<ReportBucketsResponse> client;
    private boolean ended;

    ReportBucketsStream(
            PdChecks checks, BucketReports reports, StreamObserver<ReportBucketsResponse> client) {
        this.checks = checks;
        this.reports = reports;
        this.client = client;
        ((ServerCallStreamObserver<ReportBucketsResponse>) client)
                .setOnCancelHandler(() -> ended = true);
    }

    @Override
    public void onNext(ReportBucketsRequest report) {
        // A store repeats its buckets, but would reconnect if a loading leader refused them.
        if (ended || !checks.endOfLoad().isDone()) {
            return;
        }
        if (!checks.bootstrapped() && checks.leaderChangeRefusal().isEmpty()) {
            ended = true;
            ErrorCatalogue row = ErrorCatalogue.NOT_BOOTSTRAPPED;
            UnaryResponses.replyWithError(
                    client,
                    ReportBucketsResponse.newBuilder()
                            .setHeader(Headers.failure(checks.clusterId(), row, row.text()))
                            .build(),
                    row);
            return;
        }
        Optional<Status> refusal = checks.refusal(report.getHeader());
        if (refusal.isPresent()) {
            end(refusal.get());
        } else {
            reports.onReport(report.getBuckets());
        }
    }

    private void end(Status status) {
        if (!ended) {
            ended = true;
            client.onError(status.asRuntimeException());
        }
    }

    /**
     * Called when the store ends its side of the stream. Closes the call with the same error status
     * as PD; stores ignore that status.
     */
    @Override
    public void onCompleted() {
        end(ClusterErrors.STREAM_HALF_CLOSED.status());
    }

    @Override
    public void onError(Throwable failure) {
        ended = true;
    }
}
