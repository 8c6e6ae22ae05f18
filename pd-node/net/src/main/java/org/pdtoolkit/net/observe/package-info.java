/**
 * Prometheus metrics and health checks. Start with {@link
 * org.pdtoolkit.net.observe.MetricRegistry}; {@link org.pdtoolkit.net.observe.HealthChecks} backs
 * the health endpoints.
 */
package org.pdtoolkit.net.observe;
