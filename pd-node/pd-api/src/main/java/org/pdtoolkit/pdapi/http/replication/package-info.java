/**
 * The HTTP endpoint for the replication mode status.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.http.replication.ReplicationEndpoints}.
 */
package org.pdtoolkit.pdapi.http.replication;
