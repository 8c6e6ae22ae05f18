package org.pdtoolkit.etcdapi.grpc;

import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Rejects calls whose {@code client-api-version} is not valid UTF-8. Any version is accepted.
 *
 * <p>Runs on the event loops.
 */
final class ClientVersionInterceptor implements ServerInterceptor {
    /**
     * The {@code client-api-version} header as raw bytes. A string-valued metadata key would
     * silently replace invalid bytes.
     */
    private static final Metadata.Key<byte[]> VERSION =
            InternalMetadata.keyOf("client-api-version", new RawBytes());

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        byte[] version = metadata.get(VERSION);
        return version == null || isUtf8(version)
                ? next.startCall(call, metadata)
                : EtcdErrors.refuse(call, ErrorCatalogue.ETCD_CLIENT_VERSION.status());
    }

    private static boolean isUtf8(byte[] bytes) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
            return true;
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    private static final class RawBytes implements InternalMetadata.TrustedAsciiMarshaller<byte[]> {
        @Override
        public byte[] toAsciiString(byte[] value) {
            return value;
        }

        @Override
        public byte[] parseAsciiString(byte[] serialized) {
            return serialized;
        }
    }
}
