/**
 * The storage SPI: the interfaces through which a node persists its state across kill -9 and power
 * loss.
 *
 * <p>Start with {@link org.pdtoolkit.storage.StorageProvider}, then read {@link
 * org.pdtoolkit.storage.LogStore} (the Raft log and hard state), {@link
 * org.pdtoolkit.storage.OrderedStore} (applied state), {@link org.pdtoolkit.storage.SnapshotStore}
 * and {@link org.pdtoolkit.storage.RegionStore} (a cache of region metadata). Each numbered rule
 * has a test with the same number in the compatibility kit ({@code spi/tck}). See also {@code
 * pd-node/docs/STORAGE.md}. This package may import only the JDK and {@code org.pdtoolkit.bytes}.
 *
 * <p>Indexes and terms are unsigned 64-bit numbers, and sizes are in bytes. Every method may throw
 * {@link org.pdtoolkit.storage.StorageException.Failed}, and {@link IllegalStateException} once the
 * storage is closed. Each method documents its other exceptions.
 *
 * <p>Versions: a change to this SPI must update the test resource {@code signatures.txt} in the
 * same commit. There are three kinds of change:
 *
 * <ol>
 *   <li>An addition that backends may ignore, such as a default method or a {@link
 *       org.pdtoolkit.storage.Capability} constant, keeps the version.
 *   <li>A change that can affect an existing backend, such as an abstract method, a record
 *       component or a changed rule, increments {@link
 *       org.pdtoolkit.storage.StorageProvider#API_VERSION}. The node rejects backends of another
 *       version at startup.
 *   <li>A stricter test in the kit keeps the version: a backend that now fails already had a bug.
 * </ol>
 *
 * <p>Each backend versions its disk format separately ({@link
 * org.pdtoolkit.storage.support.StorageFormat}) and has an ordered list of migrations.
 */
package org.pdtoolkit.storage;
