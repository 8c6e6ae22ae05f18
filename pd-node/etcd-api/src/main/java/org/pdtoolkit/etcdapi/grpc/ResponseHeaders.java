package org.pdtoolkit.etcdapi.grpc;

import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.wire.etcdserverpb.ResponseHeader;

/**
 * Builds response headers with the cluster id, member id, Raft term and, where applicable, a
 * revision.
 */
final class ResponseHeaders {
    private final long clusterId;
    private final Consensus consensus;

    ResponseHeaders(long clusterId, Consensus consensus) {
        this.clusterId = clusterId;
        this.consensus = consensus;
    }

    /** Returns a header with the store revision that the request read or created. */
    ResponseHeader at(long revision) {
        return filled().setRevision(revision).build();
    }

    /** Returns a header for a response that is not about the key-value store. */
    ResponseHeader withoutRevision() {
        return filled().build();
    }

    /** Returns the header of a response nested in a transaction, which has only the revision. */
    static ResponseHeader inner(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }

    private ResponseHeader.Builder filled() {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setMemberId(consensus.memberId())
                .setRaftTerm(consensus.term());
    }
}
