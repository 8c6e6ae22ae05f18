package org.pdtoolkit.kv.group;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a member is reached, read as etcd reads it: {@code scheme://host:port}.
 *
 * <p>For {@code java.net.URI} a name with an underscore or with letters beyond ASCII is no host,
 * but containers and machines have such names.
 *
 * @param scheme lower case
 * @param host a name, an IPv4 address, or an IPv6 address in brackets
 * @param port as written, not checked against any bound
 */
public record MemberUrl(String scheme, String host, int port) {
    private static final Pattern FORM =
            Pattern.compile(
                    "([A-Za-z][A-Za-z0-9+.-]*)://"
                            + "(\\[[0-9A-Fa-f:.]+(?:%[\\w.~-]+)?]|[\\p{L}\\p{M}\\p{N}._~-]+)"
                            + ":(\\d{1,9})");

    /**
     * Reads a URL.
     *
     * @throws IllegalArgumentException it has no scheme, host or port, or more than these
     */
    public static MemberUrl of(String text) {
        Matcher url = FORM.matcher(text);
        if (!url.matches()) {
            throw new IllegalArgumentException("no host and port in " + text);
        }
        return new MemberUrl(
                url.group(1).toLowerCase(Locale.ROOT),
                // Go writes the zone of an address as URLs demand it, Java does not.
                url.group(2).replace("%25", "%"),
                Integer.parseInt(url.group(3)));
    }

    /** Whether {@link #of} can read it. */
    public static boolean isReadable(String text) {
        try {
            of(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** The URL without blanks around it and with its scheme in lower case, as etcd keeps it. */
    public static String normal(String text) {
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
