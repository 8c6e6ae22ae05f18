/**
 * Maps failures of the layers below to rows of the error catalogue. Start with {@link
 * org.pdtoolkit.server.errors.ErrorRows}.
 */
package org.pdtoolkit.server.errors;
