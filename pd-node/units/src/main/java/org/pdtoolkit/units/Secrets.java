package org.pdtoolkit.units;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes credentials by the name of their field, or by their form in free text. */
public final class Secrets {
    public static final String HIDDEN = "***";

    private static final String NAMES =
            "(?:pass(?:word|wd|phrase)|pwd|secret|token|credentials?|authorization"
                    + "|(?:access|private|secret|api|account)[-_.]?key(?:[-_]?id)?"
                    + "|storage[-_]options|discovery[-_]user)";

    private static final String NAME_MARKERS =
            "pass|pwd|secret|token|credential|authorization|key|storage|discovery";

    private static final Pattern FIELD =
            Pattern.compile("(?is).*(?:" + NAMES + "|(?<![a-z])pass|password.*|secret.*)");

    /** Excludes a role's grantee, such as cert:ann@example.org, from the users with a password. */
    private static final String NO_GRANTEE = "(?!cert:)";

    /** Matches a user and the colon before its password, in an address without a scheme. */
    private static final Pattern USER =
            Pattern.compile("(?<![\\w.-])" + NO_GRANTEE + "[\\w.-]++:(?!\\s)");

    /**
     * A form of secret.
     *
     * @param markers lower-case strings of which each match contains one; checked first, for speed
     */
    private record Rule(List<String> markers, Pattern pattern, String replacement) {
        Rule(String markers, String pattern, String replacement) {
            this(List.of(markers.split("\\|", -1)), Pattern.compile(pattern), replacement);
        }
    }

    // No pattern limits the length of a secret, and each takes linear time.
    private static final List<Rule> CREDENTIALS =
            List.of(
                    // The user and password of a URL or a data source name.
                    new Rule("@", "://(?:(?:[^\\s\":@]++|:(?!//))*+@)++", "://***@"),
                    new Rule(
                            "@",
                            "(?<![^\\s\"/])(?>([^\\s\"/]*?)(?<![\\w.-])"
                                    + NO_GRANTEE
                                    + "[\\w.-]++:)[^\\s\"/]+@",
                            "$1***@"),
                    // The same in a truncated URL: what follows a colon is not a port, or too long
                    // for a host.
                    new Rule(
                            "://",
                            "://(?:[\\w%.-]*+:(?!(?:\\d{1,5}+|PORT)(?![\\w-]))[\\w%-]"
                                    + "|[\\w-]{64})[^\\s\"]*",
                            "://***"),
                    new Rule(
                            "://",
                            "(?<![^\\s\"])((?>[^\\s\"]*?://)[^\\s\"?]*+\\?)[^\\s\"]+",
                            "$1***"));

    // Quoting differs with each level of nesting, so hide all that follows a name.
    private static final Rule NAMED =
            new Rule(
                    NAME_MARKERS,
                    "(?is)(" + NAMES + "\\\\*[\"']? ?[:=] ?|--[\\w-]{0,30}" + NAMES + " ).+",
                    "$1***");

    // A connection string or JSON inside one value. An id such as token:1 does not match.
    private static final Rule EMBEDDED =
            new Rule(NAME_MARKERS, "(?is)(" + NAMES + "(?:\\\\*+[\"']\\s*+:|\\s*+=)).+", "$1***");

    private static final List<Rule> RULES =
            List.of(
                    new Rule("private key", "(?s)-----BEGIN [A-Z ]{0,30}PRIVATE KEY.*", HIDDEN),
                    // A URL's path that is not PD's, such as a discovery token.
                    new Rule(
                            "://",
                            "(://[^\\s\"/,]++/)"
                                    + "(?!(?:pd|metrics|health|version|members|raft|config)\\b)"
                                    + "\\w[^\\s\"]*",
                            "$1***"),
                    new Rule("_etcd/registry/", "(_etcd/registry/)[^\\s\"]+", "$1***"),
                    NAMED,
                    // pd-node 0.3.0 logs both values of an overridden option, also of a token.
                    new Rule(" overrides ", "(?s)( overrides .{0,500}?: using ).+", "$1***"),
                    new Rule("bearer |basic ", "\\b(Bearer|Basic) [\\w+/=.-]{8,}", "$1 ***"),
                    new Rule("eyj", "\\beyJ[\\w-]{8,}+\\.[\\w.-]+", HIDDEN),
                    new Rule("$2", "\\$2[abxy]\\$\\d\\d\\$[./\\w]+", HIDDEN));

    private Secrets() {}

    /** Returns whether the value of a field or label with this name is a secret. */
    public static boolean isSecretName(String name) {
        return containsAny(name.toLowerCase(Locale.ROOT), NAMED.markers())
                && !name.equals("next_page_token")
                && FIELD.matcher(name).matches();
    }

    /**
     * Returns whether a field of a JSON object is a secret, by its name or as a label's value.
     *
     * @param key the value of the object's field {@code key}; may be null
     */
    public static boolean isSecretField(String name, Object key) {
        return isSecretName(name)
                || (name.equalsIgnoreCase("value")
                        && key instanceof String label
                        && isSecretName(label));
    }

    /** Hides everything in free text that may be a secret. */
    public static String hide(String text) {
        return apply(RULES, hideInUrls(text));
    }

    /**
     * Hides the credentials in one parsed value. Unlike in free text, the end of the value is
     * known, so a password may contain any character: everything up to the last @ is hidden.
     */
    public static String hideInValue(String value) {
        String safe = value;
        int at = value.lastIndexOf('@');
        String before = value.substring(0, Math.max(at, 0));
        int scheme = before.indexOf("://");
        Matcher user = USER.matcher(before);
        if (scheme >= 0 || user.find()) {
            int start = scheme >= 0 ? scheme + "://".length() : user.start();
            // After a question mark, the @ may be part of a secret in the query.
            boolean query = before.indexOf('?', start) >= 0;
            safe = value.substring(0, start) + HIDDEN + (query ? "" : value.substring(at));
        }
        return apply(List.of(EMBEDDED), hideInUrls(safe));
    }

    /** Hides the user, password and query of each URL in a text. */
    public static String hideInUrls(String text) {
        return apply(CREDENTIALS, text);
    }

    /** Hides the user, password and query of each URL in a JSON value. */
    public static Object hideInUrls(Object json) {
        if (json instanceof Map<?, ?> fields) {
            Map<Object, Object> safe = new LinkedHashMap<>(fields);
            safe.replaceAll((name, value) -> hideInUrls(value));
            return safe;
        }
        if (json instanceof List<?> items) {
            return items.stream().map(Secrets::hideInUrls).toList();
        }
        return json instanceof String text ? hideInUrls(text) : json;
    }

    private static String apply(List<Rule> rules, String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        String result = text;
        for (Rule rule : rules) {
            if (containsAny(lower, rule.markers())) {
                result = rule.pattern().matcher(result).replaceAll(rule.replacement());
            }
        }
        return result;
    }

    private static boolean containsAny(String text, List<String> markers) {
        for (String marker : markers) {
            if (text.contains(marker)) {
                return true;
            }
        }
        return false;
    }
}
