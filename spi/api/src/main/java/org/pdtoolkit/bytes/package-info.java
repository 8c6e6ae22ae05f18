/**
 * The immutable byte string that all layers share.
 *
 * <p>This package has no dependencies. It is in the same module as the storage interfaces so that
 * keys and values cross the SPI without being copied.
 */
package org.pdtoolkit.bytes;
