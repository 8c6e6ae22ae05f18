/**
 * A minimal file-based backend that passes the kit. It is an example for backend authors, and the
 * target into which {@link org.pdtoolkit.storage.tck.plain.Flaw}s are injected to test the kit. It
 * rewrites whole files on every change, so it is not suitable for running a node.
 *
 * <p>Start with {@link org.pdtoolkit.storage.tck.plain.PlainStorageProvider}, then read {@code
 * PlainFiles}, which implements all durability. Ignore the lines that check for a flaw.
 */
package org.pdtoolkit.storage.tck.plain;
