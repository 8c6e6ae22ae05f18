/**
 * TLS for all ports and outgoing connections: builds contexts from PEM files and reloads them when
 * the files change.
 *
 * <p>Start with {@link org.pdtoolkit.net.tls.TlsContexts}, which creates every context.
 */
package org.pdtoolkit.net.tls;
