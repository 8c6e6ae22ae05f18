package org.pdtoolkit.ctl.render;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Wraps a sentence between words. A pdctl command stays whole, so that it can be copied. */
public final class WordWrap {
    private static final String INDENT = "  ";
    private static final Pattern WORD =
            Pattern.compile("'pdctl [^']*'[^ ]*|(?<=: )pdctl [^;]*;?|[^ ]+");

    private WordWrap() {}

    /** Returns the text in lines of at most {@code columns}, all but the first indented. */
    public static String of(String text, int columns) {
        if (columns <= 0 || SafeText.width(text) <= columns) {
            return text;
        }
        StringBuilder lines = new StringBuilder();
        int width = 0;
        int end = 0;
        Matcher word = WORD.matcher(text);
        while (word.find()) {
            String gap = text.substring(end, word.start());
            int wordWidth = SafeText.width(word.group());
            if (width > 0 && width + gap.length() + wordWidth > columns) {
                lines.append('\n');
                gap = INDENT;
                width = 0;
            }
            lines.append(gap).append(word.group());
            width += gap.length() + wordWidth;
            end = word.end();
        }
        return lines.toString();
    }
}
