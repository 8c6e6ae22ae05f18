/**
 * Validates and applies changes to the replicated settings, and encodes the settings as PD shows
 * them.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.settings.ReplicatedConfig}. The settings themselves
 * are declared in {@link org.pdtoolkit.cluster.record.ConfigTable}.
 */
package org.pdtoolkit.cluster.settings;
