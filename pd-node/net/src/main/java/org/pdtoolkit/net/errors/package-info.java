/**
 * Converts failures for clients and logs. {@link org.pdtoolkit.net.errors.KvErrorMapping} maps
 * key-value errors to entries of the error catalogue.
 */
package org.pdtoolkit.net.errors;
