package org.pdtoolkit.kv.group;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A member URL of the form {@code scheme://host:port}, parsed as etcd parses it.
 *
 * <p>{@code java.net.URI} is not used, because it rejects host names with underscores or non-ASCII
 * letters, which real containers and machines have.
 *
 * @param scheme the scheme in lower case
 * @param host a name, an IPv4 address, or an IPv6 address in brackets
 * @param port the port, not range-checked
 */
public record MemberUrl(String scheme, String host, int port) {
    private static final Pattern FORM =
            Pattern.compile(
                    "([A-Za-z][A-Za-z0-9+.-]*)://"
                            + "(\\[[0-9A-Fa-f:.]+(?:%[\\w.~-]+)?]|[\\p{L}\\p{M}\\p{N}._~-]+)"
                            + ":(\\d{1,9})");

    /**
     * Parses a URL.
     *
     * @throws IllegalArgumentException if the scheme, host or port is missing, or other parts are
     *     present
     */
    public static MemberUrl of(String text) {
        Matcher url = FORM.matcher(text);
        if (!url.matches()) {
            throw new IllegalArgumentException(
                    "expected a URL of the form scheme://host:port, got " + text);
        }
        return new MemberUrl(
                url.group(1).toLowerCase(Locale.ROOT),
                // Go percent-encodes the IPv6 zone separator; Java expects it unencoded.
                url.group(2).replace("%25", "%"),
                Integer.parseInt(url.group(3)));
    }

    /** Returns whether {@link #of} can parse the URL. */
    public static boolean isValid(String text) {
        try {
            of(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Normalizes a URL as etcd does: strips surrounding whitespace and lowercases the scheme. */
    public static String normalize(String text) {
        String url = text.strip();
        int scheme = url.indexOf("://");
        return scheme < 0
                ? url
                : url.substring(0, scheme).toLowerCase(Locale.ROOT) + url.substring(scheme);
    }

    public boolean isSecure() {
        return scheme.equals("https");
    }

    @Override
    public String toString() {
        return scheme + "://" + host + ":" + port;
    }
}
