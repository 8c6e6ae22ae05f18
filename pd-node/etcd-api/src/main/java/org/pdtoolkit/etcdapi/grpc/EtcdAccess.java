package org.pdtoolkit.etcdapi.grpc;

import org.pdtoolkit.kv.AuthControl;
import org.pdtoolkit.net.auth.PasswordHasher;
import org.pdtoolkit.net.auth.TokenService;

/**
 * The components that authenticate and authorize etcd clients.
 *
 * @param certificateNames whether a client certificate's common name is used as the user name
 */
public record EtcdAccess(
        AuthControl auth,
        TokenService tokens,
        PasswordHasher passwords,
        boolean certificateNames) {}
