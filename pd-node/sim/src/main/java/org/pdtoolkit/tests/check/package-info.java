/**
 * Checkers that verify the servers' consistency guarantees against histories recorded by clients.
 */
package org.pdtoolkit.tests.check;
