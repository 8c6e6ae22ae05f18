package org.pdtoolkit.schedule.rule;

/**
 * Thrown when a rule or a set of rules is invalid; nothing has been changed. The message is the
 * complete error string that PD returns.
 */
public final class RuleRefused extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The type of error, with PD's error code and message format. */
    public enum Kind {
        /** A key is not valid hexadecimal. */
        HEX("PD:hex:ErrHexDecodingString", "decode string %s error"),
        /** A single placement rule is invalid. */
        CONTENT("PD:placement:ErrRuleContent", "invalid rule content, %s"),
        /** The combination of placement rules is invalid. */
        LIST("PD:placement:ErrBuildRuleList", "build rule list failed, %s"),
        /** A region label rule is invalid. */
        LABEL_CONTENT("PD:region:ErrRegionRuleContent", "invalid region rule content, %s");

        private final String code;
        private final String text;

        Kind(String code, String text) {
            this.code = code;
            this.text = text;
        }
    }

    private final Kind kind;

    public RuleRefused(Kind kind, String detail) {
        super("[" + kind.code + "]" + String.format(kind.text, detail));
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
