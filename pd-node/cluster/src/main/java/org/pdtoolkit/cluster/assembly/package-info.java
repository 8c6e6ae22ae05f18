/**
 * Assembles the running cluster from its record readers, listeners and periodic tasks, for both the
 * server and the simulation. Start with {@link org.pdtoolkit.cluster.assembly.ClusterAssembly}.
 */
package org.pdtoolkit.cluster.assembly;
