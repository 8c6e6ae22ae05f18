/**
 * An in-memory {@code java.nio.file} file system for fault injection. It can lose power, fail, fill
 * up or become read-only at a chosen step.
 *
 * <p>Start with {@link org.pdtoolkit.storage.tck.disk.SimulatedDisk}; all other classes are reached
 * through its paths. This package may import only the JDK and {@code org.pdtoolkit.bytes}.
 */
package org.pdtoolkit.storage.tck.disk;
