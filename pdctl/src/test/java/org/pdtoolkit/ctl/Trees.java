package org.pdtoolkit.ctl;

import java.util.List;
import org.pdtoolkit.ctl.client.Json;

/** Reads pdctl's JSON output by field name, as a user's script does. */
public final class Trees {
    private Trees() {}

    /** Returns a field, or {@code null} if it is absent or the tree is not an object. */
    public static Object field(Object tree, String name) {
        return Json.fields(tree).get(name);
    }

    /** Returns a field as a string, or an empty string if it is absent. */
    public static String text(Object tree, String name) {
        Object value = field(tree, name);
        return value == null ? "" : value.toString();
    }

    /** Returns a field as a list, or an empty list if it is absent or not a list. */
    public static List<?> list(Object tree, String name) {
        return items(field(tree, name));
    }

    /** Returns a value as a list, or an empty list if it is none. */
    public static List<?> items(Object tree) {
        return tree instanceof List<?> list ? list : List.of();
    }
}
