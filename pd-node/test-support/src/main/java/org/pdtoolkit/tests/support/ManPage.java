package org.pdtoolkit.tests.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates man(7) source, and compares it with the pages in the repository. With {@code
 * -Dtestdata.rewrite=true}, the checks update the files first.
 *
 * <p>A page with prose of its own is written by hand, and has each generated part between the
 * comments {@code BEGIN GENERATED name} and {@code END GENERATED}. The methods take roff, so pass
 * plain text through {@link #escape}.
 */
public final class ManPage {
    private static final Pattern PART =
            Pattern.compile(
                    "(?ms)(^\\.\\\\\" BEGIN GENERATED ([^\n]+)\n).*?(^\\.\\\\\" END GENERATED$)");

    private final StringBuilder source = new StringBuilder();

    public ManPage lines(String... lines) {
        List.of(lines).forEach(line -> source.append(line).append('\n'));
        return this;
    }

    /** Adds a tagged item with its paragraphs. */
    public ManPage item(String tag, String... paragraphs) {
        return lines(".TP", tag, String.join("\n.IP\n", paragraphs));
    }

    /** Adds an indented command line, given as plain text. */
    public ManPage example(String command) {
        return lines(".PP", ".nf", "    " + escape(command), ".fi");
    }

    public static String bold(String text) {
        return "\\fB" + escape(text) + "\\fR";
    }

    public static String italic(String text) {
        return "\\fI" + escape(text) + "\\fR";
    }

    public static String escape(String text) {
        String escaped = text.replace("\\", "\\e").replace("-", "\\-").replace("…", "...");
        return escaped.startsWith(".") || escaped.startsWith("'") ? "\\&" + escaped : escaped;
    }

    @Override
    public String toString() {
        return source.toString();
    }

    /** Checks that a page has exactly these generated parts, with this content. */
    public static void assertPartsCurrent(Path page, Map<String, ManPage> parts)
            throws IOException {
        Matcher marked = PART.matcher(Files.readString(page));
        List<String> names = marked.results().map(part -> part.group(2)).sorted().toList();
        Set<String> expected = new TreeSet<>(parts.keySet());
        if (!names.equals(List.copyOf(expected))) {
            throw new AssertionError(page + " marks the parts " + names + "; expected " + expected);
        }
        assertCurrent(
                page,
                marked.replaceAll(part ->
                        Matcher.quoteReplacement(
                                part.group(1) + parts.get(part.group(2)) + part.group(3))));
    }

    /** Checks that a file has this content. */
    public static void assertCurrent(Path file, String content) throws IOException {
        if (Boolean.getBoolean("testdata.rewrite")) {
            Files.writeString(file, content);
        }
        if (!Files.exists(file) || !Files.readString(file).equals(content)) {
            throw new AssertionError(
                    file + " differs; run ManPagesTest with -Dtestdata.rewrite=true");
        }
    }
}
