package org.pdtoolkit.ctl.bundle;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Chooses the names in an archive. They are safe to unpack on any system and to type in a shell,
 * and they differ in more than case.
 */
final class FileNames {
    private static final int CHARS_MAX = 60;
    private static final Pattern UNSAFE = Pattern.compile("[^A-Za-z0-9_.]+");
    private static final Pattern AT_THE_ENDS = Pattern.compile("^[-.]+|[-.]+$");
    private static final Pattern WINDOWS_DEVICE =
            Pattern.compile("(?i)(con|prn|aux|nul|com\\d|lpt\\d)(\\..*)?");

    private final Set<String> taken = new HashSet<>();
    private final Map<String, Integer> lastNumbers = new HashMap<>();

    /**
     * Returns a path that was not returned before.
     *
     * @param directory empty, or an earlier result followed by a slash
     * @param name any string
     * @param extension empty, or a safe extension with its dot
     */
    String unique(String directory, String name, String extension) {
        String stem = directory + safe(name);
        String path = stem + extension;
        while (!taken.add(path.toLowerCase(Locale.ROOT))) {
            int number = lastNumbers.merge(stem + extension, 2, (last, first) -> last + 1);
            path = stem + "-" + number + extension;
        }
        return path;
    }

    private static String safe(String name) {
        String plain = UNSAFE.matcher(name).replaceAll("-").replaceAll("\\.{2,}", ".");
        plain = plain.substring(0, Math.min(plain.length(), CHARS_MAX));
        plain = AT_THE_ENDS.matcher(plain).replaceAll("");
        if (plain.isEmpty()) {
            return "unnamed";
        }
        return WINDOWS_DEVICE.matcher(plain).matches() ? "_" + plain : plain;
    }
}
