/**
 * Determines which cluster a node with an empty data directory bootstraps or joins: from a static
 * list, with {@code --join}, or by discovery.
 *
 * <p>Start with {@link org.pdtoolkit.server.start.ConfiguredColdStart}.
 */
package org.pdtoolkit.server.start;
