/**
 * systemd integration: readiness, status and watchdog notifications, and reload on SIGHUP.
 *
 * <p>Start with {@link org.pdtoolkit.server.systemd.ServiceManager}.
 */
package org.pdtoolkit.server.systemd;
