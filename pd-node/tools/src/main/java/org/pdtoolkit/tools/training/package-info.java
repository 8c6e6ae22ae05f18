/** The programs that {@code scripts/class-data} runs to train the JVM's class-data archives. */
package org.pdtoolkit.tools.training;
