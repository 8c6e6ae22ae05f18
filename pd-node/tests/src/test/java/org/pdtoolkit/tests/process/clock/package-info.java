/**
 * Tests members with skewed wall clocks, without changing the machine's clock. Start with {@link
 * org.pdtoolkit.tests.process.clock.WrongClocksTest}.
 */
package org.pdtoolkit.tests.process.clock;
