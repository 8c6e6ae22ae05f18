/**
 * Conversion of keys to and from raw, hex, escaped and table notation (such as {@code t45_r7} for
 * row 7 of table 45). Start with {@link org.pdtoolkit.ctl.keys.Keys}.
 */
package org.pdtoolkit.ctl.keys;
