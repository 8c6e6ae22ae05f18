/** Parses and formats times, durations, sizes and counts, as users type and read them. */
package org.pdtoolkit.ctl.text;
