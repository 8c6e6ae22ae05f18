/**
 * Crashes members, as kill -9 would, at named points of the write path.
 *
 * <p>The crash points exist only in tests: {@link org.pdtoolkit.tests.process.crash.CrashWeaver}
 * inserts them into the classes that the test members load. Production code has no hooks for them.
 */
package org.pdtoolkit.tests.process.crash;
