/**
 * The node's configuration: one typed row a key, read from flags, environment and file, checked
 * before anything is opened.
 *
 * <p>It writes nothing.
 *
 * <p>Start reading at {@link org.pdtoolkit.server.config.ConfigSchema} (the rows), then {@link
 * org.pdtoolkit.server.config.ConfigLoader} (the one way in) and {@link
 * org.pdtoolkit.server.config.NodeConfig} (what the rest of the node sees).
 */
package org.pdtoolkit.config;
