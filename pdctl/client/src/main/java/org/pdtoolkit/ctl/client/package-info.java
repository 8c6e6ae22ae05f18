/**
 * The HTTP and gRPC clients for PD: addresses, TLS, requests, and the mapping of failures to exit
 * codes.
 *
 * <p>Depends only on the JDK, jackson-core and, for gRPC, an HPACK codec. Start with {@link
 * org.pdtoolkit.ctl.client.PdClient}.
 */
package org.pdtoolkit.ctl.client;
