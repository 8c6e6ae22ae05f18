/**
 * Parses and formats durations ({@link org.pdtoolkit.units.GoDuration}) and byte sizes ({@link
 * org.pdtoolkit.units.ByteSize}) in the notation of PD and etcd. {@link
 * org.pdtoolkit.units.PdRelease} parses PD's versions, and lists how its releases differ. {@link
 * org.pdtoolkit.units.NodeDefaults} has the defaults in which pd-node differs from them. {@link
 * org.pdtoolkit.units.DnsNames} compares host names as Go does, and {@link
 * org.pdtoolkit.units.CertificateChains} follows a certificate to its CA. {@link
 * org.pdtoolkit.units.PemFile} reads certificates and keys. {@link org.pdtoolkit.units.Secrets}
 * hides passwords in logs, audit records and bundles.
 *
 * <p>The package depends only on the JDK and Commons IO, so every module of pd-node may use it.
 */
package org.pdtoolkit.units;
