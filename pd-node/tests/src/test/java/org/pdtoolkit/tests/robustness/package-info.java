/** Oversized and generated requests against real processes with a heap of 256 MiB. */
package org.pdtoolkit.tests.robustness;
