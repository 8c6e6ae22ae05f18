/**
 * Waiting, ports, cluster layouts and man pages for the tests of all modules; start with {@link
 * org.pdtoolkit.tests.support.Await}.
 */
package org.pdtoolkit.tests.support;
