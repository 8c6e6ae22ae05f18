package org.pdtoolkit.ctl.render;

import java.util.Map;

/**
 * Adds ANSI colours to text if the output stream supports them. Colour is only for emphasis: the
 * text must convey the same information without it.
 */
public final class Colors {
    /** The instance for streams without colour. */
    public static final Colors NONE = new Colors(0, true);

    private static final int FEW = 16;
    private static final int MANY = 256;
    private static final String RESET = "\033[0m";

    /** Semantic text styles, each mapped to an ANSI code. */
    public enum Style {
        GOOD("32"),
        BAD("1;31"),
        WARNING("33"),
        HEADING("1"),
        FAINT("2"),
        /** White on red. Marks a cluster that is configured as a production cluster. */
        PRODUCTION("1;97;41"),
        CHANGED("7"),
        BAR("36");

        private final String code;

        Style(String code) {
            this.code = code;
        }
    }

    private final int colours;

    private final boolean unicode;

    private Colors(int colours, boolean unicode) {
        this.colours = colours;
        this.unicode = unicode;
    }

    /**
     * Detects the colour support of a stream, following the {@code NO_COLOR}, {@code
     * CLICOLOR_FORCE} and {@code TERM} conventions.
     */
    static Colors of(Map<String, String> env, boolean terminal, boolean unicode) {
        String term = env.getOrDefault("TERM", "");
        String force = env.getOrDefault("CLICOLOR_FORCE", "");
        boolean forced = !force.isEmpty() && !force.equals("0");
        boolean able = terminal && !term.isEmpty() && !term.equals("dumb");
        if (!env.getOrDefault("NO_COLOR", "").isEmpty() || !able && !forced) {
            return new Colors(0, unicode);
        }
        boolean many = term.contains("256") || !env.getOrDefault("COLORTERM", "").isEmpty();
        return new Colors(many ? MANY : FEW, unicode);
    }

    public boolean on() {
        return colours > 0;
    }

    /** Returns whether the terminal can display non-ASCII characters. */
    public boolean unicode() {
        return unicode;
    }

    /**
     * Sanitizes untrusted text: escapes newlines, control characters and characters that the
     * terminal cannot display.
     */
    public String sanitize(String text) {
        String line = SafeText.oneLine(text);
        return unicode ? line : SafeText.ascii(line);
    }

    /** Returns whether xterm's 256 colours are available. */
    public boolean has256() {
        return colours >= MANY;
    }

    /** Returns the text in the given style, or unchanged if colour is off. */
    public String as(Style style, String text) {
        return on() && !text.isEmpty() ? "\033[" + style.code + "m" + text + RESET : text;
    }

    /**
     * Returns the text with the given background and foreground colours from xterm's 256-colour
     * palette. Call only if {@link #has256} is true.
     */
    public String on(int background, int foreground, String text) {
        return "\033[48;5;" + background + ";38;5;" + foreground + "m" + text + RESET;
    }

    /** Colours a table cell if its value is a known state, such as Up or Down. */
    String cell(String value) {
        if (!on()) {
            return value;
        }
        return switch (value) {
            case "healthy", "Up", "leader", "ok", "running", "Serving" -> as(Style.GOOD, value);
            case "UNHEALTHY", "Down", "FAILED", "failed", "Disconnected" -> as(Style.BAD, value);
            case "Offline", "Removing", "Preparing", "warning", "paused", "(not started)" ->
                    as(Style.WARNING, value);
            case "Tombstone" -> as(Style.FAINT, value);
            default -> value;
        };
    }
}
