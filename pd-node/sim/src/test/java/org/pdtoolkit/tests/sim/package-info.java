/**
 * Simulates a whole cluster on one thread: real nodes with a simulated network, disk and clock. One
 * seed determines a run exactly.
 *
 * <p>Start with {@link org.pdtoolkit.tests.sim.SimulationTest}. {@code Simulation} drives a run,
 * {@code Node} connects the production code to the simulated environment, and {@code Invariants}
 * holds the safety checks.
 *
 * <p>{@link org.pdtoolkit.tests.sim.ServerSimulationTest} adds the rest of PD to the same nodes.
 * {@code ServerSimulation} drives such a run, {@code ServerProcess} wires the services, and {@code
 * ServerInvariants} holds the checks.
 *
 * <p>{@link org.pdtoolkit.tests.sim.OperatorSimulationTest} adds an operator. {@code
 * OperatorSimulation} causes the incidents, {@code Procedures} and {@code RecoverAdvice} handle
 * them, and {@code Histories} tracks which data each member really holds.
 */
package org.pdtoolkit.tests.sim;
