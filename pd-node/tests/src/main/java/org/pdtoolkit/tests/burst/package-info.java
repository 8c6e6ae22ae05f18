/**
 * A seeded gRPC client that sends bursts of calls on one connection, and checks every frame that it
 * receives against RFC 9113. Start with {@link org.pdtoolkit.tests.burst.BurstClient}.
 */
package org.pdtoolkit.tests.burst;
