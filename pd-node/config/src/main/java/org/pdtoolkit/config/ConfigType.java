package org.pdtoolkit.config;

import java.net.URI;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.commons.configuration2.convert.PropertyConverter;
import org.apache.commons.configuration2.ex.ConversionException;
import org.pdtoolkit.net.tls.CipherSuites;
import org.pdtoolkit.units.ByteSize;
import org.pdtoolkit.units.GoDuration;

/**
 * The type of an option: a parser, and a description of the accepted values.
 *
 * <p>All sources (flag, environment, file, default) supply strings, so they share one parser and
 * its error messages. Instances are immutable and thread-safe.
 *
 * @param placeholder the value's placeholder in the help and the man pages, such as {@code FILE}
 * @param bounds a description of the accepted values, including the unit; empty if any value is
 *     accepted
 * @param parser converts a string to the value
 */
record ConfigType<T>(String placeholder, String bounds, Parser<T> parser) {

    /** Converts a string to a value, or throws with the reason why the string is invalid. */
    @FunctionalInterface
    interface Parser<T> {
        T parse(String text) throws ConfigValueException;
    }

    private static final Pattern NAME = Pattern.compile("[^,=\\p{Cntrl}]+");
    private static final Pattern BACKEND_NAME = Pattern.compile("[a-z][a-z0-9-]*");

    /** The grammar of semver.org, with numbers that fit the 64 bits of Go's parsers. */
    private static final Pattern SEMANTIC_VERSION =
            Pattern.compile(
                    "v?N\\.N\\.N(-P(\\.P)*)?(\\+[\\p{Alnum}-]+(\\.[\\p{Alnum}-]+)*)?"
                            .replace("P", "(N|\\d*[\\p{Alpha}-][\\p{Alnum}-]*)")
                            .replace("N", "(0|[1-9]\\d{0,17})"));

    /** The character that Java substitutes for bytes that are invalid in the locale's encoding. */
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    private static final int NAME_LENGTH_MAX = 255;

    /** The supported TLS versions, oldest first. */
    static final List<String> TLS_VERSIONS = List.of("TLS1.2", "TLS1.3");

    static ConfigType<String> text(String placeholder) {
        return new ConfigType<>(placeholder, "", text -> text);
    }

    /** Returns the type for a comma-separated list of strings. */
    static ConfigType<List<String>> stringList(String placeholder) {
        return new ConfigType<>(placeholder + "[,...]", "", CommaList::items);
    }

    /** A list whose items may name files. */
    static ConfigType<List<String>> pathList(String placeholder) {
        return new ConfigType<>(
                placeholder + "[,...]",
                "",
                text -> {
                    List<String> items = CommaList.items(text);
                    for (String item : items) {
                        parsePath(item);
                    }
                    return items;
                });
    }

    static ConfigType<String> semanticVersion() {
        return new ConfigType<>(
                "VERSION",
                "a semantic version such as 8.5.0 or v8.5.0",
                text -> {
                    if (text.length() <= NAME_LENGTH_MAX
                            && SEMANTIC_VERSION.matcher(text).matches()) {
                        return text;
                    }
                    throw new ConfigValueException(
                            "expected a semantic version such as 8.5.0, got \"" + text + "\"");
                });
    }

    static ConfigType<String> tlsVersion() {
        return new ConfigType<>(
                "TLS1.2|TLS1.3",
                "",
                text -> {
                    if (TLS_VERSIONS.contains(text)) {
                        return text;
                    }
                    throw new ConfigValueException(
                            "unexpected TLS version \""
                                    + text
                                    + "\" (must be one of: TLS1.2, TLS1.3)");
                });
    }

    static ConfigType<List<String>> cipherSuites() {
        return new ConfigType<>(
                "NAME[,...]",
                "",
                text -> {
                    List<String> names = CommaList.items(text);
                    for (String name : names) {
                        if (!CipherSuites.isKnown(name)) {
                            throw new ConfigValueException(
                                    "unexpected TLS cipher suite \"" + name + "\"");
                        }
                    }
                    return names;
                });
    }

    /**
     * Returns the type for a member name, which must be usable as a directory name and in {@code
     * name=url}.
     */
    static ConfigType<String> memberName() {
        return new ConfigType<>(
                "NAME",
                "no comma or equals sign, at most 255 characters",
                text -> {
                    if (text.indexOf(REPLACEMENT_CHARACTER) >= 0) {
                        throw new ConfigValueException(
                                "\""
                                        + text
                                        + "\" has characters that the current locale cannot"
                                        + " decode; set a UTF-8 locale, such as LC_ALL=C.UTF-8");
                    }
                    if (text.chars().anyMatch(Character::isISOControl)) {
                        throw new ConfigValueException(
                                "expected a name without control characters, got \"" + text + "\"");
                    }
                    if (!NAME.matcher(text).matches() || text.length() > NAME_LENGTH_MAX) {
                        throw new ConfigValueException(
                                "expected a name without comma or equals sign, at most 255"
                                        + " characters, got \""
                                        + text
                                        + "\"");
                    }
                    return text;
                });
    }

    /**
     * Returns the type for a storage backend name. Whether the backend exists is checked when the
     * storage is opened.
     */
    static ConfigType<String> backendName() {
        return new ConfigType<>(
                "file|h2|NAME",
                "",
                text -> {
                    String word = text.toLowerCase(Locale.ROOT);
                    if (BACKEND_NAME.matcher(word).matches()) {
                        return word;
                    }
                    throw new ConfigValueException(
                            "expected file, h2 or the name of another backend, got \""
                                    + text
                                    + "\"");
                });
    }

    /**
     * Returns the type for {@code name=value[,name=value...]}. Names must be unique, and the list
     * may be empty.
     */
    static ConfigType<Map<String, String>> assignments() {
        return new ConfigType<>("NAME=VALUE[,...]", "", ConfigType::parseAssignments);
    }

    private static Map<String, String> parseAssignments(String text) throws ConfigValueException {
        Map<String, String> values = new LinkedHashMap<>();
        if (text.isBlank()) {
            return values;
        }
        for (String item : CommaList.items(text)) {
            int equals = item.indexOf('=');
            String name = equals < 0 ? "" : item.substring(0, equals).trim();
            if (name.isEmpty()) {
                throw new ConfigValueException(
                        "expected NAME=VALUE[,NAME=VALUE...], got \"" + item + "\"");
            }
            if (values.put(name, item.substring(equals + 1).trim()) != null) {
                throw new ConfigValueException("\"" + name + "\" is given twice");
            }
        }
        return Collections.unmodifiableMap(values);
    }

    static ConfigType<Path> path(String placeholder) {
        return new ConfigType<>(placeholder, "", ConfigType::parsePath);
    }

    static Path parsePath(String text) throws ConfigValueException {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new ConfigValueException(
                    "expected a path, got \""
                            + text
                            + "\": "
                            + e.getReason()
                            + ". Non-ASCII characters require a UTF-8 locale, such"
                            + " as LC_ALL=C.UTF-8");
        }
    }

    static ConfigType<Boolean> bool() {
        return new ConfigType<>(
                "true|false",
                "",
                text -> {
                    try {
                        return PropertyConverter.toBoolean(text);
                    } catch (ConversionException e) {
                        throw new ConfigValueException(
                                "expected true or false, got \"" + text + "\"");
                    }
                });
    }

    static ConfigType<String> choice(String... words) {
        String all = String.join("|", words);
        return new ConfigType<>(
                all,
                "",
                text -> {
                    String word = text.toLowerCase(Locale.ROOT);
                    if (Arrays.asList(words).contains(word)) {
                        return word;
                    }
                    throw new ConfigValueException("expected " + all + ", got \"" + text + "\"");
                });
    }

    /** Returns the type for an integer within inclusive bounds. */
    static ConfigType<Long> integer(long min, long max) {
        String range = min + " to " + max;
        return new ConfigType<>(
                "N",
                range,
                text -> {
                    long value;
                    try {
                        value = Long.parseLong(text);
                    } catch (NumberFormatException e) {
                        throw new ConfigValueException(
                                "expected a whole number from " + range + ", got \"" + text + "\"");
                    }
                    if (value < min || value > max) {
                        throw new ConfigValueException("expected " + range + ", got " + text);
                    }
                    return value;
                });
    }

    /** Returns the type for a size in bytes. KB, MB and GB are powers of 1024, as in pd-server. */
    static ConfigType<Long> bytes(long min, long max) {
        return new ConfigType<>(
                "BYTES",
                ByteSize.formatExact(min) + " to " + ByteSize.formatExact(max),
                text -> {
                    long value;
                    try {
                        value = ByteSize.parse(text);
                    } catch (NumberFormatException e) {
                        throw new ConfigValueException(e.getMessage());
                    }
                    if (value < min || value > max) {
                        throw new ConfigValueException(
                                "expected "
                                        + ByteSize.formatExact(min)
                                        + " to "
                                        + ByteSize.formatExact(max)
                                        + ", got \""
                                        + text
                                        + "\"");
                    }
                    return value;
                });
    }

    /** Returns the type for a size in bytes that also accepts any negative number, parsed as -1. */
    static ConfigType<Long> quota() {
        ConfigType<Long> size = bytes(0, Long.MAX_VALUE);
        return new ConfigType<>(
                size.placeholder(),
                size.bounds(),
                text -> text.matches("-\\d+") ? Long.valueOf(-1) : size.parser().parse(text));
    }

    /** Returns the type for a duration with a unit, parsed as milliseconds. */
    static ConfigType<Long> duration(long minMillis, long maxMillis) {
        return duration(minMillis, maxMillis, false);
    }

    /**
     * Like {@link #duration}, but also accepts a bare number of milliseconds, as etcd's flags do.
     */
    static ConfigType<Long> durationOrMillis(long minMillis, long maxMillis) {
        return duration(minMillis, maxMillis, true);
    }

    /**
     * Returns the type for a duration of up to a year. A bare number means nanoseconds, as in
     * etcd's YAML.
     *
     * @param fallback the duration to use if the configured value is 0
     */
    static ConfigType<Long> durationOrNanos(String fallback) {
        ConfigType<Long> duration = duration(0, 365 * 86_400_000L);
        return new ConfigType<>(
                duration.placeholder(),
                duration.bounds(),
                text -> {
                    long millis =
                            duration.parser()
                                    .parse(ConfigDuration.isWholeNumber(text) ? text + "ns" : text);
                    return millis == 0 ? ConfigDuration.parseMillis(fallback) : millis;
                });
    }

    /**
     * Returns a duration type whose bounds are documented but not enforced. The caller clamps the
     * value, as PD does.
     */
    static ConfigType<Long> durationWithin(long minMillis, long maxMillis) {
        return new ConfigType<>(
                "DURATION",
                GoDuration.formatCompact(minMillis) + " to " + GoDuration.formatCompact(maxMillis),
                ConfigDuration::parseWholeMillis);
    }

    private static ConfigType<Long> duration(long min, long max, boolean bareMillis) {
        String range = GoDuration.formatCompact(min) + " to " + GoDuration.formatCompact(max);
        return new ConfigType<>(
                "DURATION",
                range,
                text -> {
                    boolean bare = bareMillis && ConfigDuration.isWholeNumber(text);
                    long value = ConfigDuration.parseMillis(bare ? text + "ms" : text);
                    if (value < min || value > max) {
                        throw new ConfigValueException(
                                "expected " + range + ", got \"" + text + "\"");
                    }
                    return value;
                });
    }

    /**
     * Returns the type for listen URLs, which consist of only a scheme, an IP address and a port.
     */
    static ConfigType<List<URI>> listenUrls() {
        return new ConfigType<>(
                "URL[,URL...]",
                "http or https URLs with an IP address or localhost, and a port",
                text -> Urls.parseList(text, true));
    }

    /** Returns the type for advertised URLs, which consist of only a scheme, a host and a port. */
    static ConfigType<List<URI>> urls() {
        return new ConfigType<>(
                "URL[,URL...]",
                "http or https URLs with a host and a port",
                text -> Urls.parseList(text, false));
    }

    /**
     * Returns the type for the endpoints of another cluster, each a URL as in {@link #urls} or
     * {@code host:port}.
     */
    static ConfigType<List<String>> endpoints() {
        return new ConfigType<>(
                "HOST:PORT|URL[,...]",
                "endpoints with a host and a port",
                text -> {
                    List<String> endpoints = new ArrayList<>();
                    for (String item : CommaList.items(text)) {
                        String endpoint = item.replaceFirst("/$", "");
                        if (endpoint.isEmpty()) {
                            throw new ConfigValueException("must not contain empty endpoints");
                        }
                        Urls.parse(
                                endpoint.contains("://") ? endpoint : "http://" + endpoint, false);
                        endpoints.add(endpoint);
                    }
                    return List.copyOf(endpoints);
                });
    }

    /** Returns the type for a v2 discovery URL, {@code http(s)://host[:port]/token}. */
    static ConfigType<URI> tokenUrl() {
        return new ConfigType<>(
                "URL", "an http or https URL with a host and a path", Urls::parseTokenUrl);
    }

    /** Returns the type for a DNS domain or {@code dns://server[:port]/domain}. */
    static ConfigType<URI> domain() {
        return new ConfigType<>("DOMAIN", "", Urls::parseDomain);
    }

    /** Like {@link #urls}, but also accepts an empty list. */
    static ConfigType<List<URI>> clientUrls() {
        return new ConfigType<>(
                "URL[,URL...]",
                "http or https URLs with a host and a port",
                text -> text.isEmpty() ? List.of() : Urls.parseList(text, false));
    }

    /** Returns the type for one address: {@code host:port}, or a URL as in {@link #urls}. */
    static ConfigType<URI> address() {
        return new ConfigType<>(
                "HOST:PORT",
                "a host and a port",
                text -> Urls.parse(text.contains("://") ? text : "http://" + text, false));
    }

    /** Returns the type for {@code name=url[,name=url...]}. A name may occur several times. */
    static ConfigType<Map<String, List<String>>> initialCluster() {
        return new ConfigType<>("NAME=URL[,...]", "no duplicate URLs", InitialClusterParser::parse);
    }
}
