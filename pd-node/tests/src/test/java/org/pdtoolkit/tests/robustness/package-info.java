/** Sends oversized and randomly generated requests to real processes with a heap of 256 MiB. */
package org.pdtoolkit.tests.robustness;
