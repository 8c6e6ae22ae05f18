package org.pdtoolkit.tests.robustness;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.ServiceDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.etcdapi.gateway.GatewayRoute;
import org.pdtoolkit.wire.diagnosticspb.DiagnosticsGrpc;
import org.pdtoolkit.wire.etcdserverpb.AuthGrpc;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrpc;
import org.pdtoolkit.wire.etcdserverpb.MaintenanceGrpc;
import org.pdtoolkit.wire.etcdserverpb.WatchGrpc;
import org.pdtoolkit.wire.keyspacepb.KeyspaceGrpc;
import org.pdtoolkit.wire.keyspacepb.NamespaceGrpc;
import org.pdtoolkit.wire.meta_storagepb.MetaStorageGrpc;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.resource_manager.ResourceManagerGrpc;
import org.pdtoolkit.wire.v3electionpb.ElectionGrpc;
import org.pdtoolkit.wire.v3lockpb.LockGrpc;

/** Generates gRPC calls and requests to the JSON gateway from the protobuf descriptors. */
final class RpcGenerator {
    /**
     * The prefix of every key sent to the key-value APIs. It sorts after PD's own keys, so that no
     * generated write or range deletion touches them. Deleting PD's keys is expected to stop the
     * cluster.
     */
    static final ByteString KEY_PREFIX = ByteString.copyFromUtf8("~");

    private static final List<ServiceDescriptor> SERVICES =
            List.of(
                    PDGrpc.getServiceDescriptor(),
                    KeyspaceGrpc.getServiceDescriptor(),
                    NamespaceGrpc.getServiceDescriptor(),
                    ResourceManagerGrpc.getServiceDescriptor(),
                    MetaStorageGrpc.getServiceDescriptor(),
                    KVGrpc.getServiceDescriptor(),
                    WatchGrpc.getServiceDescriptor(),
                    LeaseGrpc.getServiceDescriptor(),
                    ClusterGrpc.getServiceDescriptor(),
                    MaintenanceGrpc.getServiceDescriptor(),
                    AuthGrpc.getServiceDescriptor(),
                    DiagnosticsGrpc.getServiceDescriptor(),
                    ElectionGrpc.getServiceDescriptor(),
                    LockGrpc.getServiceDescriptor(),
                    HealthGrpc.getServiceDescriptor());

    private static final Pattern KEY_VALUE_PACKAGES =
            Pattern.compile("etcdserverpb|meta_storagepb|v3.*");
    private static final Pattern QUOTED_NUMBER = Pattern.compile("(?<=: )\"-?[0-9]+\"");
    private static final int DEPTH_MAX = 6;

    private final Values values;

    private RpcGenerator(Values values) {
        this.values = values;
    }

    /** Returns a request generator for each RPC and each path of the JSON gateway. */
    static List<Target> targets() {
        List<Target> targets = new ArrayList<>();
        for (ServiceDescriptor service : SERVICES) {
            for (io.grpc.MethodDescriptor<?, ?> method : service.getMethods()) {
                targets.add(
                        new Target(
                                "rpc " + method.getFullMethodName(),
                                values -> new RpcGenerator(values).call(schema(method))));
            }
        }
        for (GatewayRoute route : GatewayRoute.ROUTES) {
            targets.add(
                    new Target(
                            "POST " + route.path(),
                            values -> new RpcGenerator(values).gateway(route)));
        }
        targets.sort(Comparator.comparing(Target::name));
        return targets;
    }

    private static MethodDescriptor schema(io.grpc.MethodDescriptor<?, ?> method) {
        return ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor()).getMethodDescriptor();
    }

    private Target.Rpc call(MethodDescriptor method) {
        return new Target.Rpc(
                method,
                requests(method).stream()
                        .map(message -> Values.withRawBytes(message.toByteArray()))
                        .toList());
    }

    private Target.Http gateway(GatewayRoute route) {
        StringBuilder body = new StringBuilder();
        try {
            for (Message request : requests(schema(route.method()))) {
                body.append(JsonFormat.printer().print(request));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
        // Replace some numbers in the JSON text with invalid ones, because JSON can express numbers
        // that do not fit any protobuf field.
        String json =
                QUOTED_NUMBER
                        .matcher(body)
                        .replaceAll(found ->
                                values.oneIn(4) && values.bad("number")
                                        ? values.badNumber()
                                        : Matcher.quoteReplacement(found.group()));
        return HttpGenerator.http("POST", route.path(), json);
    }

    private List<Message> requests(MethodDescriptor method) {
        List<Message> requests = new ArrayList<>();
        do {
            requests.add(message(method.getInputType(), "", 0, 0));
        } while (method.isClientStreaming() && values.oneIn(2));
        if (method.getName().equals("Txn") && values.oneIn(50) && values.forceBad("")) {
            return List.of(nested(requests.get(0), values.any(List.of(20, 49, 70, 200))));
        }
        return requests;
    }

    private static Message nested(Message txn, int levels) {
        FieldDescriptor success = txn.getDescriptorForType().findFieldByName("success");
        FieldDescriptor inner = success.getMessageType().findFieldByName("request_txn");
        Message operation =
                DynamicMessage.newBuilder(success.getMessageType()).setField(inner, txn).build();
        Message outer = txn.newBuilderForType().addRepeatedField(success, operation).build();
        return levels == 1 ? outer : nested(outer, levels - 1);
    }

    private Message message(Descriptor type, String path, int index, int depth) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            String name =
                    type.getOptions().getMapEntry() && field.getNumber() == 2
                            ? "*"
                            : field.getName();
            String inner = path.isEmpty() ? name : path + "." + name;
            // Always set the key of a delete request. With an empty key, the range could include
            // PD's own keys.
            boolean required = isKey(field) && type.getName().startsWith("Delete");
            boolean otherChoice =
                    field.getContainingOneof() != null
                            && message.hasOneof(field.getContainingOneof())
                            && !values.oneIn(
                                    field.getContainingOneof().getFields().indexOf(field) + 1);
            boolean tooDeep =
                    depth >= DEPTH_MAX && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
            if (!required && (otherChoice || tooDeep || values.omitted(inner))) {
                continue;
            }
            if (field.isRepeated()) {
                for (int i = 0, length = values.length(inner, depth + 1); i < length; i++) {
                    message.addRepeatedField(field, value(field, inner, i, depth));
                }
            } else {
                message.setField(field, value(field, inner, index, depth));
            }
        }
        return message.build();
    }

    private static boolean isKey(FieldDescriptor field) {
        return List.of("key", "name").contains(field.getName())
                && KEY_VALUE_PACKAGES.matcher(field.getFile().getPackage()).matches();
    }

    private Object value(FieldDescriptor field, String path, int index, int depth) {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            return message(field.getMessageType(), path, index, depth + 1);
        }
        // Rarely use a wrong cluster id, because it fails every call at the first check.
        boolean bad = (!path.endsWith("cluster_id") || values.oneIn(20)) && values.bad(path);
        return switch (field.getJavaType()) {
            case INT -> (int) (bad ? values.badInteger() : integer(path, index));
            case LONG -> bad ? values.badInteger() : integer(path, index);
            case FLOAT -> (float) (bad ? values.badReal() : integer(path, index));
            case DOUBLE -> bad ? values.badReal() : (double) integer(path, index);
            case BOOLEAN ->
                    Boolean.valueOf(values.plausible(path, index, List.of("true", "false")));
            case STRING -> bad ? values.badString() : word(path, index);
            case ENUM -> constant(field.getEnumType(), path, bad);
            default -> {
                ByteString bytes = bytes(bad ? values.badString() : word(path, index));
                yield isKey(field) ? KEY_PREFIX.concat(bytes) : bytes;
            }
        };
    }

    private long integer(String path, int index) {
        String value = values.plausible(path, index, List.of("1", "2", "3"));
        return value.chars().allMatch(Character::isDigit) ? Long.parseUnsignedLong(value) : 1;
    }

    private String word(String path, int index) {
        return values.plausible(path, index, List.of("a", "b", "c"));
    }

    /**
     * Converts a string to bytes. A hex string, such as a region key, is decoded; any other is
     * encoded as UTF-8.
     */
    private static ByteString bytes(String value) {
        boolean hex = value.length() % 2 == 0 && value.chars().allMatch(HexFormat::isHexDigit);
        return ByteString.copyFrom(
                hex
                        ? HexFormat.of().parseHex(value)
                        : Values.withRawBytes(value.getBytes(StandardCharsets.UTF_8)));
    }

    private EnumValueDescriptor constant(EnumDescriptor type, String path, boolean bad) {
        if (bad) {
            return type.findValueByNumberCreatingIfUnknown((int) values.badInteger());
        }
        List<String> names = type.getValues().stream().map(EnumValueDescriptor::getName).toList();
        EnumValueDescriptor named = type.findValueByName(values.plausible(path, 0, names));
        return named == null ? type.findValueByNumberCreatingIfUnknown(1) : named;
    }
}
