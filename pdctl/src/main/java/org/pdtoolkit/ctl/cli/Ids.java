package org.pdtoolkit.ctl.cli;

import org.pdtoolkit.ctl.client.CtlException;

/** Parses ids given in decimal or, with the prefix {@code 0x}, in hexadecimal. */
public final class Ids {
    private static final String HEX = "0x";
    private static final int HEX_RADIX = 16;

    private Ids() {}

    /**
     * Converts an id to the decimal form used in PD's URLs.
     *
     * @param what the kind of id for error messages, such as "store id"
     * @param example a valid command line, shown as the hint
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
            // Fall through to the usage error below, which quotes the user's input.
        }
        throw CtlException.invalid(text, what, "an unsigned 64-bit integer", example);
    }
}
