/**
 * The pd-node process. {@link org.pdtoolkit.server.Main} reads the configuration, {@link
 * org.pdtoolkit.server.PdNode} starts and stops the node, and {@link
 * org.pdtoolkit.server.NodeWiring} lists the wiring class of each feature area.
 */
package org.pdtoolkit.server;
