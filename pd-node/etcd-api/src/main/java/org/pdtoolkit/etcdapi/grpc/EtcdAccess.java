package org.pdtoolkit.etcdapi.grpc;

import org.pdtoolkit.kv.AuthControl;
import org.pdtoolkit.net.auth.PasswordHasher;
import org.pdtoolkit.net.auth.TokenService;

/**
 * What tells who a client is and what it may do.
 *
 * @param certificateNames whether the common name of a client's certificate is its user
 */
public record EtcdAccess(
        AuthControl auth,
        TokenService tokens,
        PasswordHasher passwords,
        boolean certificateNames) {}
