/**
 * {@code pd-node certs}: a certificate authority for a small cluster. Start with {@link
 * org.pdtoolkit.tools.certs.CertsCommand}.
 *
 * <p>This is the only package that uses Bouncy Castle, and only to encode certificates and keys.
 * The JDK generates the keys and signs. A running node loads none of these classes.
 */
package org.pdtoolkit.tools.certs;
