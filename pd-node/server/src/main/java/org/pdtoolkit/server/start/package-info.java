/**
 * Where a node without data takes its cluster from: the static list, a cluster to join, discovery.
 * Start reading at {@link org.pdtoolkit.server.start.ColdStarts}.
 */
package org.pdtoolkit.server.start;
