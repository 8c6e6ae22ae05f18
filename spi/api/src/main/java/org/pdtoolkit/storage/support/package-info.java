/**
 * Shared helpers for storage backends, so that each guarantee is implemented only once.
 *
 * <p>Using them is optional. Most are for file-based backends; other backends can use only {@link
 * org.pdtoolkit.storage.support.Contract}. Start with {@link
 * org.pdtoolkit.storage.support.DataDirectory}. {@link org.pdtoolkit.storage.support.RegionFiles}
 * is a complete region store.
 *
 * <p>This package may import only the JDK and the SPI. All I/O uses {@code java.nio.file}, so that
 * it also runs on the compatibility kit's simulated disk.
 */
package org.pdtoolkit.storage.support;
