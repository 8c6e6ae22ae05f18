/**
 * Who a client is: tokens and passwords.
 *
 * <p>Start with {@link org.pdtoolkit.server.etcd.auth.TokenService}. What a client may do is
 * decided in {@code kv.auth}.
 */
package org.pdtoolkit.net.auth;
