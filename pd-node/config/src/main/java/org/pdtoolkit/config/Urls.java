package org.pdtoolkit.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberUrl;

/** Parses and validates the URLs in options. Messages match etcd's where an equivalent exists. */
final class Urls {
    private static final Pattern IPV4 =
            Pattern.compile("(25[0-5]|2[0-4]\\d|1?\\d?\\d)(\\.(25[0-5]|2[0-4]\\d|1?\\d?\\d)){3}");
    private static final Pattern DOMAIN = Pattern.compile("/[^\\s/.]++(?:\\.[^\\s/.]++)*+\\.?");
    private static final int PORT_MAX = 65535;

    private Urls() {}

    /** Parses a comma-separated list of URLs. The exception lists every invalid entry. */
    static List<URI> parseList(String text, boolean forListening) throws ConfigValueException {
        List<URI> urls = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        List<String> items = CommaList.items(text);
        requireCount(items.size());
        for (String item : items) {
            try {
                URI url = parse(item, forListening);
                if (!urls.contains(url)) {
                    urls.add(url);
                } else if (!forListening) {
                    throw new ConfigValueException("duplicate URL " + url);
                }
            } catch (ConfigValueException e) {
                problems.add(e.getMessage());
            }
        }
        if (!problems.isEmpty()) {
            throw new ConfigValueException(String.join("; ", problems));
        }
        return List.copyOf(urls);
    }

    /**
     * Rewrites a list of endpoints that etcd's client accepts into one for {@link #parseList}:
     * removes repeated entries, and gives {@code HOST:PORT} the scheme of {@code ownUrls}.
     */
    static String completeList(String text, String ownUrls) {
        String scheme = ownUrls.contains("https://") ? "https://" : "http://";
        return Stream.of(text.split(",", -1))
                .map(String::strip)
                .map(item -> item.matches("[^/]+:\\d+") ? scheme + item : item)
                .distinct()
                .collect(Collectors.joining(","));
    }

    /** Throws if the number of URLs exceeds the limit for one member. */
    static void requireCount(int urls) throws ConfigValueException {
        if (urls > Member.URLS_MAX) {
            throw new ConfigValueException(
                    "expected at most " + Member.URLS_MAX + " URLs, got " + urls);
        }
    }

    static URI parse(String text, boolean forListening) throws ConfigValueException {
        if (text.length() > Member.URL_LENGTH_MAX) {
            throw new ConfigValueException(
                    "expected a URL of at most "
                            + Member.URL_LENGTH_MAX
                            + " characters, got "
                            + text.length());
        }
        // Remove a trailing slash, so that it is not rejected as a path.
        URI url =
                uri(MemberUrl.normalize(text).replaceFirst("(?<=[^/])/$", ""), "http://HOST:PORT");
        checkScheme(url, text);
        String authority = String.valueOf(url.getRawAuthority());
        if (url.getRawQuery() != null
                || url.getRawFragment() != null
                || authority.indexOf('@') >= 0) {
            throw new ConfigValueException("expected only http://HOST:PORT, got " + text);
        }
        MemberUrl place;
        try {
            place = MemberUrl.of(url.getScheme() + "://" + authority);
        } catch (IllegalArgumentException e) {
            throw new ConfigValueException(
                    "URL address does not have the form \"host:port\": " + text);
        }
        if (place.port() > PORT_MAX) {
            throw new ConfigValueException(
                    "expected a port from 0 to " + PORT_MAX + ", got " + text);
        }
        if (!url.getRawPath().isEmpty()) {
            throw new ConfigValueException("URL must not contain a path: " + text);
        }
        if (forListening && !isAddress(place.host())) {
            throw new ConfigValueException("expected IP in URL for binding (" + text + ")");
        }
        return url;
    }

    /** Parses a v2 discovery URL, whose path is the cluster's token. */
    static URI parseTokenUrl(String text) throws ConfigValueException {
        URI url = uri(MemberUrl.normalize(text), "http://HOST/TOKEN");
        checkScheme(url, text);
        boolean token = url.getPath() != null && !url.getPath().replace("/", "").isEmpty();
        if (url.getRawAuthority() == null || url.getPort() > PORT_MAX || !token) {
            throw new ConfigValueException("expected http://HOST/TOKEN, got \"" + text + "\"");
        }
        if (url.getRawQuery() != null || url.getRawFragment() != null) {
            throw new ConfigValueException("expected only http://HOST/TOKEN, got " + text);
        }
        return url;
    }

    /** Parses a DNS domain into {@code dns:///domain} or {@code dns://server[:port]/domain}. */
    static URI parseDomain(String text) throws ConfigValueException {
        URI url = uri(text.contains("://") ? text : "dns:///" + text, "a domain");
        String path = url.getPath();
        boolean domain = path != null && DOMAIN.matcher(path).matches();
        if (!"dns".equals(url.getScheme()) || !domain || url.getPort() > PORT_MAX) {
            throw new ConfigValueException(
                    "expected a domain or dns://SERVER:PORT/DOMAIN, got \"" + text + "\"");
        }
        return url;
    }

    private static URI uri(String text, String expected) throws ConfigValueException {
        try {
            return new URI(text);
        } catch (URISyntaxException e) {
            throw new ConfigValueException(
                    "expected " + expected + ", got \"" + text + "\": " + e.getReason());
        }
    }

    private static void checkScheme(URI url, String text) throws ConfigValueException {
        String scheme = url.getScheme();
        if ("unix".equals(scheme) || "unixs".equals(scheme)) {
            throw new ConfigValueException("unix sockets are not supported, got " + text);
        }
        if (!"http".equals(scheme) && !"https".equals(scheme)) {
            throw new ConfigValueException(
                    "URL scheme must be http or https, got \"" + text + "\"");
        }
    }

    /** Returns whether the host can be bound without a DNS lookup. */
    private static boolean isAddress(String host) {
        return host.equals("localhost") || host.startsWith("[") || IPV4.matcher(host).matches();
    }

    /** Returns whether the host is a wildcard address, which other machines cannot connect to. */
    static boolean isUnspecified(URI url) {
        String host = MemberUrl.of(url.toString()).host();
        return host.equals("0.0.0.0") || host.equals("[::]");
    }
}
