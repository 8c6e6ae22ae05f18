/**
 * HTTP endpoints for maintenance and restore tools.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.http.maintenance.MaintenanceEndpoints}.
 */
package org.pdtoolkit.pdapi.http.maintenance;
