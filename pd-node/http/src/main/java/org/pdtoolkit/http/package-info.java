/** The HTTP client of the server and its tools. */
package org.pdtoolkit.http;
