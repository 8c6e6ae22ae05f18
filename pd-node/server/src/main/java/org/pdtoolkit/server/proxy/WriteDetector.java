package org.pdtoolkit.server.proxy;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.etcdapi.gateway.GatewayRoute;
import org.pdtoolkit.etcdapi.gateway.JsonMessages;
import org.pdtoolkit.etcdapi.gateway.JsonMessages.BadBodyException;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.rest.HttpApi;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.access.ApiRoute;
import org.pdtoolkit.pdapi.access.EndpointTable;
import org.pdtoolkit.pdapi.access.EndpointTable.Effect;
import org.pdtoolkit.wire.etcdserverpb.AlarmRequest;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.MaintenanceGrpc;
import org.pdtoolkit.wire.etcdserverpb.RequestOp;
import org.pdtoolkit.wire.etcdserverpb.TxnRequest;

/**
 * Decides whether a request is a write: by its row in {@link EndpointTable}, and by its content if
 * the row's effect varies. Thread-safe.
 */
final class WriteDetector {
    private static final String TXN = KVGrpc.getTxnMethod().getFullMethodName();
    private static final String ALARM = MaintenanceGrpc.getAlarmMethod().getFullMethodName();

    /** The methods that count as reads on a path without a row, such as one of a newer member. */
    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");

    /** Matches paths to the table's routes. Its endpoints are never called. */
    private static final Router ROUTES = new Router();

    static {
        ApiRoute.all().forEach(route -> ROUTES.add(route.method(), route.path(), null));
    }

    private WriteDetector() {}

    /** Returns whether an HTTP request is a write. */
    static boolean writes(HttpCall call) {
        Optional<GatewayRoute> gateway = GatewayRoute.find(HttpApi.renamed(call).rawPath());
        if (gateway.isPresent() && call.method().equals("POST")) {
            return writesJson(gateway.get().method(), call.body());
        }
        return ROUTES.template(call)
                .map(path -> EndpointTable.ofRoute(call.method(), path).effect() != Effect.READ)
                .orElse(!SAFE_METHODS.contains(call.method()));
    }

    private static <Q extends Message> boolean writesJson(
            MethodDescriptor<Q, ?> method, byte[] body) {
        String name = method.getFullMethodName();
        Effect effect = EndpointTable.ofRpc(name).effect();
        if (effect != Effect.VARIES) {
            return effect == Effect.WRITE;
        }
        try {
            return writes(name, JsonMessages.first(method, body).toByteArray());
        } catch (BadBodyException e) {
            return true;
        }
    }

    /**
     * Returns whether a request of an RPC whose effect varies is a write. A transaction writes if
     * either branch does, and an alarm request unless it only lists alarms. An unparsable request
     * counts as a write.
     */
    static boolean writes(String method, byte[] request) {
        try {
            if (method.equals(TXN)) {
                return writes(TxnRequest.parseFrom(request));
            }
            return !method.equals(ALARM)
                    || AlarmRequest.parseFrom(request).getAction() != AlarmRequest.AlarmAction.GET;
        } catch (InvalidProtocolBufferException e) {
            return true;
        }
    }

    /** Returns the protobuf schema of an RPC whose requests this class parses, or else null. */
    static Object parsedSchema(String method) {
        if (method.equals(TXN)) {
            return KVGrpc.getTxnMethod().getSchemaDescriptor();
        }
        return method.equals(ALARM) ? MaintenanceGrpc.getAlarmMethod().getSchemaDescriptor() : null;
    }

    private static boolean writes(TxnRequest txn) {
        return txn.getSuccessList().stream().anyMatch(WriteDetector::writes)
                || txn.getFailureList().stream().anyMatch(WriteDetector::writes);
    }

    private static boolean writes(RequestOp operation) {
        return switch (operation.getRequestCase()) {
            case REQUEST_PUT, REQUEST_DELETE_RANGE -> true;
            case REQUEST_TXN -> writes(operation.getRequestTxn());
            case REQUEST_RANGE, REQUEST_NOT_SET -> false;
        };
    }
}
