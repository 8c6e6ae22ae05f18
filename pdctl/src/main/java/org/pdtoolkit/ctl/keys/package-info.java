/**
 * Keys as raw, hex, escaped and table text, in both directions. Start with {@link
 * org.pdtoolkit.ctl.keys.Keys}.
 */
package org.pdtoolkit.ctl.keys;
