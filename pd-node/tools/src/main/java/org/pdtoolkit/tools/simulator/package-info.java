/**
 * Implements {@code pd-node stores}, a TiKV simulator for experiments and for comparing how
 * clusters are balanced. The simulated stores connect to a real PD over gRPC, hold regions without
 * data, and execute PD's commands.
 *
 * <p>Start with {@link org.pdtoolkit.tools.simulator.StoreSimulator}. {@link
 * org.pdtoolkit.tools.simulator.SimCluster} holds the stores and regions, and {@link
 * org.pdtoolkit.tools.simulator.PdSession} talks to PD.
 */
package org.pdtoolkit.tools.simulator;
