/**
 * The replicated settings as PD shows them and lets clients change them.
 *
 * <p>Start with {@link org.pdtoolkit.server.pd.cluster.ConfigTable}, which has a row for each, then
 * {@link org.pdtoolkit.server.pd.settings.ReplicatedConfig}, which keeps their values. Knows no
 * adapter.
 */
package org.pdtoolkit.cluster.settings;
