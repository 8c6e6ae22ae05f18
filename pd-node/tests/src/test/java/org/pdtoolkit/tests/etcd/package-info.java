/** Runs etcd's unmodified Java client, jetcd, against clusters of real processes. */
package org.pdtoolkit.tests.etcd;
