/**
 * Simulates a whole cluster on one thread: real nodes with a simulated network, disk and clock. One
 * seed determines a run exactly.
 *
 * <p>Start with {@link org.pdtoolkit.tests.sim.SimulationTest}. {@code Simulation} drives a run,
 * {@code Node} connects the production code to the simulated environment, and {@code Invariants}
 * holds the safety checks.
 */
package org.pdtoolkit.tests.sim;
