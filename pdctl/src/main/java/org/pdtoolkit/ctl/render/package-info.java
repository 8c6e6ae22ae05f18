/**
 * Puts what a command found onto the user's streams: formats, tables, safe text.
 *
 * <p>Start reading at {@link org.pdtoolkit.ctl.render.Console}.
 */
package org.pdtoolkit.ctl.render;
