/** The client that trains the JVM's AOT cache during the build. */
package org.pdtoolkit.tools.training;
