package org.pdtoolkit.pdapi.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.group.JoinRequest;
import org.pdtoolkit.wire.JoinFields;
import org.pdtoolkit.wire.etcdserverpb.AlarmRequest;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.MaintenanceGrpc;
import org.pdtoolkit.wire.etcdserverpb.MemberAddRequest;

/**
 * Inspects the messages of any RPC through their protobuf descriptors, for the role check and the
 * audit log. Stateless and thread-safe.
 */
final class RpcMessages {
    private static final String ALARM = MaintenanceGrpc.getAlarmMethod().getFullMethodName();
    private static final String MEMBER_ADD = ClusterGrpc.getMemberAddMethod().getFullMethodName();
    private static final ByteString SLASH = ByteString.copyFromUtf8("/");

    /** The fields that are left out of the audit log. */
    private static final Set<String> SECRETS = Set.of("password", "hashedPassword", "value");

    private RpcMessages() {}

    /**
     * A request that has been read.
     *
     * @param parsed the message; empty if it is malformed, in which case the worst is assumed
     * @param forService the request to pass to the service
     */
    record Request<Q>(String method, Optional<Message> parsed, Q forService) {
        boolean mayChangeAlarms() {
            return method.equals(ALARM) && !parsed.map(RpcMessages::listsAlarms).orElse(false);
        }

        /** Returns the request if it comes from {@code --join}. */
        Optional<JoinRequest> join() {
            return parsed.filter(message -> method.equals(MEMBER_ADD)).flatMap(RpcMessages::join);
        }

        /** Returns the request in protobuf text format, without passwords and stored values. */
        String redactedText() {
            TextFormat.Printer printer =
                    TextFormat.printer().emittingSingleLine(true).escapingNonAscii(false);
            return parsed.map(message -> printer.printToString(redacted(message)).strip())
                    .orElse("");
        }
    }

    /** Reads a request. etcd's services receive it as a stream, because they check its size. */
    @SuppressWarnings("unchecked") // Q is InputStream if the request is one.
    static <Q> Request<Q> read(MethodDescriptor<Q, ?> method, Q request) {
        String name = method.getFullMethodName();
        if (request instanceof Message message) {
            return new Request<>(name, Optional.of(message), request);
        }
        try (InputStream stream = (InputStream) request) {
            byte[] bytes = stream.readAllBytes();
            return new Request<>(name, parse(method, bytes), (Q) new ByteArrayInputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<Message> parse(MethodDescriptor<?, ?> method, byte[] bytes) {
        ProtoMethodDescriptorSupplier schema =
                (ProtoMethodDescriptorSupplier) method.getSchemaDescriptor();
        try {
            return Optional.of(
                    DynamicMessage.parseFrom(schema.getMethodDescriptor().getInputType(), bytes));
        } catch (InvalidProtocolBufferException malformed) {
            return Optional.empty();
        }
    }

    private static Optional<JoinRequest> join(Message message) {
        MemberAddRequest add = MemberAddRequest.newBuilder().mergeFrom(message).build();
        return JoinFields.of(add)
                .map(join ->
                        new JoinRequest(join.name(), add.getPeerURLsList(), join.previousId()));
    }

    private static boolean listsAlarms(Message request) {
        return ((EnumValueDescriptor) field(request, "action")).getNumber()
                == AlarmRequest.AlarmAction.GET_VALUE;
    }

    /** Returns the id of the member or lease that a request names. */
    static long id(Message request) {
        return (Long) field(request, "ID");
    }

    /**
     * Returns the keys that a request may write or delete.
     *
     * @param leaseKeys returns the keys that are attached to a lease
     */
    static Stream<KeyRange> writtenKeys(Message message, LongFunction<List<Bytes>> leaseKeys) {
        return switch (message.getDescriptorForType().getFullName()) {
            case "etcdserverpb.PutRequest",
                    "meta_storagepb.PutRequest",
                    "meta_storagepb.DeleteRequest",
                    "v3lockpb.UnlockRequest",
                    "v3electionpb.LeaderKey" ->
                    Stream.of(KeyRange.single(bytes(field(message, "key"))));
            case "etcdserverpb.DeleteRangeRequest" -> Stream.of(range(message));
            case "v3lockpb.LockRequest", "v3electionpb.CampaignRequest" ->
                    Stream.of(KeyRange.single(queuePrefix(message)));
            case "etcdserverpb.LeaseRevokeRequest" ->
                    leaseKeys.apply(id(message)).stream().map(KeyRange::single);
            default -> children(message).flatMap(child -> writtenKeys(child, leaseKeys));
        };
    }

    /** Returns the keys that a request may read, watch or compare. */
    static Stream<KeyRange> readKeys(Message message) {
        return switch (message.getDescriptorForType().getFullName()) {
            case "etcdserverpb.RangeRequest",
                    "etcdserverpb.Compare",
                    "etcdserverpb.WatchCreateRequest",
                    "meta_storagepb.GetRequest",
                    "meta_storagepb.WatchRequest" ->
                    Stream.of(range(message));
            case "v3electionpb.LeaderRequest" -> Stream.of(KeyRange.prefix(queuePrefix(message)));
            default -> children(message).flatMap(RpcMessages::readKeys);
        };
    }

    private static KeyRange range(Message message) {
        return new KeyRange(bytes(field(message, "key")), bytes(field(message, "range_end")));
    }

    /** Returns the prefix of the keys of a lock or an election. */
    private static Bytes queuePrefix(Message message) {
        return bytes(((ByteString) field(message, "name")).concat(SLASH));
    }

    private static Stream<Message> children(Message message) {
        return message.getAllFields().values().stream()
                .flatMap(value -> value instanceof List<?> list ? list.stream() : Stream.of(value))
                .filter(Message.class::isInstance)
                .map(Message.class::cast);
    }

    private static Message redacted(Message message) {
        Message.Builder copy = message.toBuilder();
        copy.setUnknownFields(UnknownFieldSet.getDefaultInstance());
        message.getAllFields()
                .forEach((field, value) -> {
                    boolean nested = field.getType() == FieldDescriptor.Type.MESSAGE;
                    if (isSecret(field)) {
                        copy.clearField(field);
                    } else if (nested && value instanceof List<?> list) {
                        copy.setField(
                                field, list.stream().map(one -> redacted((Message) one)).toList());
                    } else if (nested) {
                        copy.setField(field, redacted((Message) value));
                    }
                });
        return copy.build();
    }

    /** Keeps numbers named {@code value}, such as a keyspace id. */
    private static boolean isSecret(FieldDescriptor field) {
        return SECRETS.contains(field.getName())
                && (field.getType() == FieldDescriptor.Type.BYTES
                        || field.getType() == FieldDescriptor.Type.STRING);
    }

    /** Returns the error in a PD response, which is in its header or at the top level. */
    static Optional<String> error(Message response) {
        return child(child(response, "header").orElse(response), "error")
                .map(error -> String.valueOf(field(error, "message")));
    }

    private static Optional<Message> child(Message message, String name) {
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
        return field != null && message.hasField(field)
                ? Optional.of((Message) message.getField(field))
                : Optional.empty();
    }

    private static Object field(Message message, String name) {
        return message.getField(message.getDescriptorForType().findFieldByName(name));
    }

    private static Bytes bytes(Object field) {
        return Bytes.wrap(((ByteString) field).toByteArray());
    }
}
