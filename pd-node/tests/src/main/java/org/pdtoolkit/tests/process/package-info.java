/**
 * Real pd-node processes and real clients for scenarios and benchmarks.
 *
 * <p>Start with {@link org.pdtoolkit.tests.process.ProcessCluster}.
 */
package org.pdtoolkit.tests.process;
