/** Tests PD's HTTP API on real processes. */
package org.pdtoolkit.tests.http;
