/**
 * What a node tells systemd, and hears from it, when that has started it.
 *
 * <p>Start with {@link org.pdtoolkit.server.systemd.ServiceManager}.
 */
package org.pdtoolkit.server.systemd;
