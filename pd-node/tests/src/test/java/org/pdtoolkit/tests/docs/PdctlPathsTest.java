package org.pdtoolkit.tests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.pdapi.access.ApiRoute;

/**
 * Compares the paths in pdctl's sources with {@code endpoints.txt}. pdctl takes a 404 for a route
 * that the server lacks, so a misspelt path would often go unnoticed.
 *
 * <p>The test sees the literals that begin with the API's prefix or are appended to a constant that
 * does. It does not see a path that a method completes from its parameter.
 */
class PdctlPathsTest {
    private static final Pattern PREFIX = Pattern.compile("/pd/api/|/resource-manager/api/");

    /** A string constant of a file, which may itself be appended to another. */
    private static final Pattern CONSTANT =
            Pattern.compile("String ([A-Z_0-9]+) =\\s+(?:([A-Z_0-9]+) \\+ )?\"([^\"]*)\";");

    /** A literal, with the constant that it is appended to, if any. */
    private static final Pattern LITERAL =
            Pattern.compile("(?:\\b([A-Z_0-9]+)\\s+\\+\\s+)?\"((?:[^\"\\\\\\n]|\\\\.)*+)\"");

    @Test
    void everyPathBelongsToARoute() throws IOException {
        Set<String> paths = new TreeSet<>();
        for (String module : List.of("pdctl", "pdctl/client")) {
            try (Stream<Path> files =
                    Files.walk(Documents.ROOT.resolve(module + "/src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    paths.addAll(paths(Files.readString(file)));
                }
            }
        }

        assertTrue(paths.size() > 100, "the patterns no longer find pdctl's paths: " + paths);
        assertEquals(List.of(), paths.stream().filter(path -> !beginsARoute(path)).toList());
    }

    @Test
    void aMisspeltPathIsFound() {
        String source =
                """
                static final String RULES = API + "config/rule";
                get(RULES + "z/" + id); get("/pd/api/v1/store/1/limit?ttl=" + ttl);
                """;

        assertEquals(
                Set.of(
                        "/pd/api/v1/config/rule",
                        "/pd/api/v1/config/rulez/",
                        "/pd/api/v1/store/1/limit"),
                paths(source));
        assertFalse(beginsARoute("/pd/api/v1/config/rulez/"));
        assertFalse(beginsARoute("/pd/api/v1/config/rul"));
        assertTrue(beginsARoute("/pd/api/v1/store/1/limit"));
    }

    private static Set<String> paths(String source) {
        Map<String, String> constants = new HashMap<>(Map.of("API", "/pd/api/v1/"));
        Matcher constant = CONSTANT.matcher(source);
        while (constant.find()) {
            constants.put(
                    constant.group(1),
                    constants.getOrDefault(constant.group(2), "") + constant.group(3));
        }
        return LITERAL.matcher(source)
                .results()
                .map(literal -> constants.getOrDefault(literal.group(1), "") + literal.group(2))
                .filter(text -> PREFIX.matcher(text).lookingAt())
                .map(text -> text.split("[^\\w/.-]", 2)[0])
                .collect(Collectors.toSet());
    }

    /** Returns whether the segments of a path are the first ones of a route. */
    private static boolean beginsARoute(String path) {
        String[] segments = path.replaceFirst("/$", "").split("/", -1);
        return ApiRoute.all().stream()
                .anyMatch(route -> begins(route.path().split("/", -1), segments));
    }

    private static boolean begins(String[] route, String[] segments) {
        return route.length >= segments.length
                && IntStream.range(0, segments.length)
                        .allMatch(i -> route[i].startsWith("{") || route[i].equals(segments[i]));
    }
}
