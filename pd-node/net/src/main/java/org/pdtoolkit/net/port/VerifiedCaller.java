package org.pdtoolkit.net.port;

import io.grpc.Context;

/**
 * The original caller of a request, as established by the role check. Absent parts are empty.
 *
 * @param user the etcd user whose password or token was verified
 * @param certificate the common name of the caller's certificate
 * @param address the caller's IP address
 * @param via the address and certificate name of the follower or proxy that forwarded the request
 * @param roles the names of the caller's roles, separated by commas
 */
public record VerifiedCaller(
        String user, String certificate, String address, String via, String roles) {
    /** The caller of the current gRPC call. Unset while roles are off, and for public methods. */
    public static final Context.Key<VerifiedCaller> CURRENT = Context.key("verified-caller");
}
