/**
 * Prints command results: output formats, tables, colours and sanitizing of untrusted text.
 *
 * <p>Start with {@link org.pdtoolkit.ctl.render.Console}.
 */
package org.pdtoolkit.ctl.render;
