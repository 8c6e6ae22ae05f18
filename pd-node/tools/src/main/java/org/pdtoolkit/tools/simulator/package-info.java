/**
 * Simulated stores: they speak gRPC to a real PD, hold regions without data, and do what PD tells
 * them. For trying things out and for comparing how clusters are balanced.
 *
 * <p>Start with {@link org.pdtoolkit.server.stores.StoresCommand}; {@code World} is what the stores
 * hold, {@code PdSession} how they speak.
 */
package org.pdtoolkit.tools.simulator;
