/**
 * The HTTP endpoint that validates a write request without applying it. Start with {@link
 * org.pdtoolkit.pdapi.http.dryrun.DryRunEndpoints}.
 */
package org.pdtoolkit.pdapi.http.dryrun;
