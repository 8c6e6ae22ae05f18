/**
 * The HTTP and gRPC clients for PD: addresses, TLS, requests, and the mapping of failures to exit
 * codes.
 *
 * <p>Depends on the JDK, jackson-core and, for gRPC, an HPACK codec. The other packages of this
 * module also use {@code schedule} and {@code units}. Start with {@link
 * org.pdtoolkit.ctl.client.PdClient}.
 */
package org.pdtoolkit.ctl.client;
