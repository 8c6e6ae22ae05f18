package org.pdtoolkit.ctl.client;

/** Reads numeric fields of {@link Json} objects. */
public final class JsonNumbers {
    private JsonNumbers() {}

    /** Returns an unsigned 64-bit field, or 0 if it is absent or not such a number. */
    public static long unsigned(Object tree, String name) {
        String text = Json.text(tree, name);
        try {
            return text.isEmpty() ? 0 : Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /**
     * Returns a signed 64-bit field, or 0 if it is absent.
     *
     * @throws NumberFormatException if the field is not such a number
     */
    public static long signed(Object tree, String name) {
        return Json.field(tree, name) == null ? 0 : Long.parseLong(Json.text(tree, name));
    }

    /** Returns a numeric field, or {@code absent} if it is absent or not a number. */
    public static double decimal(Object tree, String name, double absent) {
        try {
            return Double.parseDouble(Json.text(tree, name));
        } catch (NumberFormatException e) {
            return absent;
        }
    }
}
