/**
 * Conversion of keys to and from raw, hex, escaped and table notation. Start with {@link
 * org.pdtoolkit.ctl.keys.Keys}.
 */
package org.pdtoolkit.ctl.keys;
