package org.pdtoolkit.pdapi.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ServerCallHandler;
import java.util.regex.Pattern;
import org.pdtoolkit.net.port.ForwardedChain;

/** The address of the client of the current call, for diagnostics only: a client can forge it. */
public final class CallSource {
    private static final Context.Key<ForwardedChain> CHAIN =
            Context.key(CallSource.class.getName());
    private static final Pattern HOST = Pattern.compile("[\\w.:%-]{1,64}");

    private CallSource() {}

    /** Returns the IP address within {@link PdCallTable#unaryWithSource}, or an empty string. */
    public static String address() {
        ForwardedChain chain = CHAIN.get();
        String address = chain == null ? "" : chain.hops().get(0).address();
        return HOST.matcher(address).matches() ? address : "";
    }

    static <Q, A> ServerCallHandler<Q, A> recorded(ServerCallHandler<Q, A> next) {
        return (call, metadata) ->
                Contexts.interceptCall(
                        Context.current().withValue(CHAIN, ForwardedChain.of(call, metadata)),
                        call,
                        metadata,
                        next);
    }
}
