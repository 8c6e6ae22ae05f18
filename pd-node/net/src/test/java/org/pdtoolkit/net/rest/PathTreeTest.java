package org.pdtoolkit.net.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.net.rest.PathTree.Match;

class PathTreeTest {
    private final Random random = new Random(1);

    private String path(List<String> segments) {
        StringBuilder path = new StringBuilder();
        for (int i = random.nextInt(4); i >= 0; i--) {
            path.append('/').append(segments.get(random.nextInt(segments.size())));
        }
        return path.toString();
    }

    @Test
    void findsTheSameRoutesAsOneRegularExpressionForEachTemplate() {
        PathTree<String> tree = new PathTree<>();
        Set<String> templates = new HashSet<>();
        while (templates.size() < 100) {
            templates.add(path(List.of("a", "b", "", "{id}", "{name}")));
        }
        templates.forEach(template -> tree.add(template, template));
        for (int i = 0; i < 500; i++) {
            String path = path(List.of("a", "b", "ab", "", "{id}"));
            Set<Match<String>> expected = new HashSet<>();
            for (String template : templates) {
                Matcher match =
                        Pattern.compile(template.replaceAll("\\{\\w+}", "([^/]+)")).matcher(path);
                if (match.matches()) {
                    expected.add(
                            new Match<>(
                                    template,
                                    IntStream.rangeClosed(1, match.groupCount())
                                            .mapToObj(match::group)
                                            .toList()));
                }
            }
            List<Match<String>> found = new ArrayList<>();
            tree.find(path, found);
            assertEquals(expected, Set.copyOf(found), path);
            assertEquals(expected.size(), found.size(), path);
        }
    }
}
