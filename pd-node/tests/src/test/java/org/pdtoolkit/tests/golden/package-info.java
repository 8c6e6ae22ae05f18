/**
 * Replays sessions that were recorded with PD and etcd against pd-node. {@link
 * org.pdtoolkit.tests.golden.GoldenTest} describes how to run them.
 */
package org.pdtoolkit.tests.golden;
