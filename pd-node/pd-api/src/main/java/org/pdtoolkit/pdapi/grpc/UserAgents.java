package org.pdtoolkit.pdapi.grpc;

import io.grpc.Metadata;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Classifies gRPC clients by the library that their user agent names first. */
public final class UserAgents {
    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);
    private static final Pattern LIBRARY = Pattern.compile("grpc-([a-z+]+)");

    /** The libraries of TiKV, of PD's Go client and of TiKV's Java client. */
    private static final Set<String> CHECKING = Set.of("rust", "go", "java");

    private UserAgents() {}

    /**
     * Returns whether the client may take a response with an error in its header for a success, as
     * TiFlash's C++ client does. A client of an unknown gRPC library is assumed to do so.
     */
    public static boolean mayIgnoreHeaderErrors(Metadata headers) {
        String library = library(headers);
        return !library.isEmpty() && !CHECKING.contains(library);
    }

    /** Returns whether the client is TiKV, or TiFlash's proxy, which is built from it. */
    public static boolean isTikv(Metadata headers) {
        return library(headers).equals("rust");
    }

    private static String library(Metadata headers) {
        String agent = headers.get(USER_AGENT);
        Matcher library = LIBRARY.matcher(agent == null ? "" : agent);
        return library.find() ? library.group(1) : "";
    }
}
