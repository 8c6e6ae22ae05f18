/**
 * Waiting, ports and election timing for the tests of all modules; start with {@link
 * org.pdtoolkit.tests.support.Await}.
 *
 * <p>The benchmarks in pd-node/tests compile these sources too, so they may use only the JDK.
 */
package org.pdtoolkit.tests.support;
