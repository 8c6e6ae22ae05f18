package org.pdtoolkit.net.port;

import java.util.Set;

/**
 * Selects the unary calls that bypass gRPC's transport; see {@link DirectCall}. They pass the same
 * interceptors as other calls, but have no deadline on the server, and their gRPC context is never
 * cancelled. The listed methods must therefore end by themselves.
 *
 * @param methods full method names
 * @param exceptWith request headers that leave a call to gRPC, in lower case
 */
public record UnaryFastPath(Set<String> methods, Set<String> exceptWith) {
    public static final UnaryFastPath NONE = new UnaryFastPath(Set.of(), Set.of());

    public UnaryFastPath {
        methods = Set.copyOf(methods);
        exceptWith = Set.copyOf(exceptWith);
    }
}
