/**
 * Runs the commands of the operator guides as printed. Start with {@link
 * org.pdtoolkit.tests.guides.GuideHost}.
 */
package org.pdtoolkit.tests.guides;
