package org.pdtoolkit.pdapi.access;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP route: one method on one path, as declared in {@code endpoints.txt}.
 *
 * @param path the full path, with its {@code {name}} placeholders
 * @param details the route's attributes by keyword; the header of {@code endpoints.txt} lists the
 *     keywords
 */
public record ApiRoute(
        String group,
        String method,
        String path,
        EndpointTable.Rule rule,
        String summary,
        Map<String, String> details) {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^}]*)}");
    private static final Map<String, String> ROOTS =
            Map.of("v1", "/pd/api/v1", "v2", "/pd/api/v2", "rm", "/resource-manager/api/v1");

    public static List<ApiRoute> all() {
        return EndpointTable.routes();
    }

    /** Returns the route with this method and path template. Placeholder names are ignored. */
    public static Optional<ApiRoute> of(String method, String path) {
        return EndpointTable.route(method, path);
    }

    /**
     * Returns the route's service label: the name by which PD's rate limit configuration refers to
     * it. Source: {@code server/api/router.go} in PD.
     */
    public Optional<String> name() {
        return Optional.ofNullable(details.get("name"));
    }

    boolean implemented() {
        return !group.equals("not built");
    }

    List<String> placeholders() {
        return PLACEHOLDER.matcher(path).results().map(found -> found.group(1)).toList();
    }

    /**
     * Expands a path from {@code endpoints.txt} to a full path and substitutes its placeholders.
     */
    static String expand(String path, UnaryOperator<String> values) {
        return PLACEHOLDER
                .matcher(fullPath(path))
                .replaceAll(found -> Matcher.quoteReplacement(values.apply(found.group(1))));
    }

    static String fullPath(String path) {
        return path.startsWith("/") ? path : ROOTS.get(path.substring(0, 2)) + path.substring(2);
    }

    static String key(String method, String path) {
        return method
                + " "
                + (path.contains("{") ? PLACEHOLDER.matcher(path).replaceAll("{}") : path);
    }

    /**
     * Returns the lines of a classpath resource in this package, without blank lines and comments.
     */
    static List<String> lines(String resource) {
        try (InputStream in = ApiRoute.class.getResourceAsStream(resource)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
