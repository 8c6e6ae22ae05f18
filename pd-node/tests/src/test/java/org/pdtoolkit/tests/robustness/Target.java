package org.pdtoolkit.tests.robustness;

import com.google.protobuf.Descriptors.MethodDescriptor;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;

/** A route, RPC or setting, and the generator of its requests. */
record Target(String name, Function<Values, Request> generator) {
    /** A generated request. */
    sealed interface Request permits Http, Rpc {}

    /**
     * An HTTP request.
     *
     * @param body the raw body, with each byte stored as one ISO-8859-1 character
     */
    record Http(String method, String target, String body) implements Request {}

    record Rpc(MethodDescriptor method, List<byte[]> messages) implements Request {
        @Override
        public String toString() {
            return method.getFullName()
                    + " "
                    + messages.stream().map(HexFormat.of()::formatHex).toList();
        }
    }
}
