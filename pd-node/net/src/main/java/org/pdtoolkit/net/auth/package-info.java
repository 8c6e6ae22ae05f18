/**
 * Authentication of etcd clients: tokens and password hashes.
 *
 * <p>Start with {@link org.pdtoolkit.net.auth.TokenService}. Authorization is in {@code kv.auth}.
 */
package org.pdtoolkit.net.auth;
