/**
 * Loads and validates a node's configuration from flags, the environment and a file. The package
 * writes nothing.
 *
 * <p>Start with {@link org.pdtoolkit.config.ConfigSchema}, which defines the options. {@link
 * org.pdtoolkit.config.ConfigLoader} is the entry point, and {@link
 * org.pdtoolkit.config.NodeConfig} is the result that the rest of the node uses.
 */
package org.pdtoolkit.config;
