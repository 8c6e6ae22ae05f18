package org.pdtoolkit.cluster.record;

import java.util.regex.Pattern;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ConfigErrors;

/**
 * Validates the keys and values of store labels. Source: PD's {@code pkg/schedule/config/util.go}.
 */
public final class LabelFormat {
    private static final Pattern KEY =
            Pattern.compile("^[$]?[A-Za-z0-9]([-A-Za-z0-9_./]*[A-Za-z0-9])?$");
    private static final Pattern VALUE = Pattern.compile("^[-A-Za-z0-9_./]*$");

    private LabelFormat() {}

    /** Throws an {@link ApiException} if the label key is malformed. */
    public static void checkKey(String key) {
        check(key, KEY);
    }

    /** Throws an {@link ApiException} if the label value is malformed. */
    public static void checkValue(String value) {
        check(value, VALUE);
    }

    static boolean isKey(String key) {
        return KEY.matcher(key).matches();
    }

    static boolean isValue(String value) {
        return VALUE.matcher(value).matches();
    }

    private static void check(String text, Pattern format) {
        if (!format.matcher(text).matches()) {
            throw new ApiException(ConfigErrors.LABEL_FORMAT, text, format.pattern());
        }
    }
}
