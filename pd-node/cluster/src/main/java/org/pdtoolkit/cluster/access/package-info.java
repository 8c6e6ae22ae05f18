/**
 * The role policy, and the replicated state behind auditing and rate limiting: the audit log and
 * PD's service middleware configuration. The {@code pd-api} module applies them to requests.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.access.RolePolicy}, {@link
 * org.pdtoolkit.cluster.access.AuditStore} or {@link
 * org.pdtoolkit.cluster.access.ServiceMiddlewareStore}.
 */
package org.pdtoolkit.cluster.access;
