/**
 * Parses and formats durations ({@link org.pdtoolkit.units.GoDuration}) and byte sizes ({@link
 * org.pdtoolkit.units.ByteSize}) in the notation of PD and etcd.
 *
 * <p>The package depends only on the JDK, so every module of pd-node may use it.
 */
package org.pdtoolkit.units;
