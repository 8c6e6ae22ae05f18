package org.pdtoolkit.etcdapi.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Locale;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.errors.KvErrorMapping;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.ErrorDetails;

/**
 * Converts failures to gRPC statuses. Store errors are mapped by {@link
 * KvErrorMapping#of(org.pdtoolkit.kv.KvError)}, which the HTTP endpoints also use.
 */
final class EtcdErrors {
    private static final Logger LOG = LogManager.getLogger(EtcdErrors.class);

    private EtcdErrors() {}

    /**
     * Returns the status for an exception. An unexpected exception is logged and becomes INTERNAL.
     */
    static Status status(Throwable failure) {
        Throwable cause = KvException.unwrapped(failure);
        if (cause instanceof KvException refused) {
            return KvErrorMapping.of(refused.error()).status();
        }
        if (cause instanceof StatusRuntimeException refused) {
            return ErrorDetails.statusOf(refused);
        }
        LOG.error("internal error in an etcd gRPC call", cause);
        return Status.INTERNAL.withDescription(String.valueOf(cause.getMessage()));
    }

    /** Formats an error as Go clients print a gRPC status. */
    static String goText(KvError error) {
        ErrorCatalogue row = KvErrorMapping.of(error);
        StringBuilder code = new StringBuilder();
        for (String word : row.grpcCode().name().split("_")) {
            code.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return "rpc error: code = " + code + " desc = " + row.text();
    }

    /** Closes a call with an error before it reaches the service. */
    static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, Status status) {
        call.close(status, new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
