/**
 * Encryption at rest, as a decorator of any storage backend. Start with {@link
 * org.pdtoolkit.storage.encryption.Encryption}. ADR 0044 gives the reasons for the design.
 */
package org.pdtoolkit.storage.encryption;
