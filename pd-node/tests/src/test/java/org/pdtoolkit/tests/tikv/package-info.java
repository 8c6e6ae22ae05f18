/**
 * Runs TiKV's Java client against a cluster. The client bundles old versions of etcd's client and
 * other libraries, so its tests are the part {@code tikv-client} and run in a JVM with a separate
 * class path.
 */
package org.pdtoolkit.tests.tikv;
