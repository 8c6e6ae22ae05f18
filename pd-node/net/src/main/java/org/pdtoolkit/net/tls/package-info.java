/**
 * TLS for every port and every outgoing connection: PEM files in, contexts out, renewed files
 * included.
 *
 * <p>Start with {@link org.pdtoolkit.server.tls.TlsContexts}, the only place that builds a context.
 */
package org.pdtoolkit.net.tls;
