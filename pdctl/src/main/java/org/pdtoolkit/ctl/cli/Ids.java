package org.pdtoolkit.ctl.cli;

import org.pdtoolkit.ctl.client.CtlException;

/** Ids as people type them: decimal, or hexadecimal behind {@code 0x}. */
public final class Ids {
    private static final String HEX = "0x";
    private static final int HEX_RADIX = 16;

    private Ids() {}

    /**
     * @param what names the id in messages, such as "store id"
     * @param example a command line that is right
     * @return the id in decimal, as PD's paths have it
     */
    public static String decimal(String text, String what, String example) {
        try {
            if (text.startsWith(HEX)) {
                return Long.toUnsignedString(
                        Long.parseUnsignedLong(text.substring(HEX.length()), HEX_RADIX));
            }
            if (!text.startsWith("+")) {
                return Long.toUnsignedString(Long.parseUnsignedLong(text));
            }
        } catch (NumberFormatException e) {
            // Reported below with the text the user typed.
        }
        throw CtlException.usage(
                "'" + text + "' is not a " + what + "; expected a number of at most 64 bits",
                "for example: " + example);
    }
}
