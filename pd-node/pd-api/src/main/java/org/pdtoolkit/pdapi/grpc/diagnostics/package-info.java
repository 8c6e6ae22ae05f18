/**
 * The {@code diagnosticspb.Diagnostics} service, from which TiDB fills {@code cluster_load}, {@code
 * cluster_hardware}, {@code cluster_systeminfo} and {@code cluster_log}. Start with {@link
 * org.pdtoolkit.pdapi.grpc.diagnostics.DiagnosticsService}.
 *
 * <p>Source: github.com/pingcap/sysutil, which pd-server uses for this service.
 */
package org.pdtoolkit.pdapi.grpc.diagnostics;
