/** Tests the metrics of real members, and the files in {@code pd-node/dist/monitoring}. */
package org.pdtoolkit.tests.monitoring;
