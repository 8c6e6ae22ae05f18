package org.pdtoolkit.net.rest;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds routes by their path templates, in a time that does not depend on the number of routes. A
 * placeholder, written as {@code {name}}, matches any one segment that is not empty.
 *
 * <p>Any thread may search once all routes have been added.
 */
final class PathTree<R> {
    /** A route whose template matches a path, and the values of its placeholders. */
    record Match<R>(R route, List<String> variables) {}

    private final List<R> routes = new ArrayList<>(0);
    private final Map<String, PathTree<R>> literals = new HashMap<>();
    private PathTree<R> placeholder;

    void add(String template, R route) {
        PathTree<R> node = this;
        for (String segment : template.split("/", -1)) {
            node = node.child(segment);
        }
        node.routes.add(route);
    }

    private PathTree<R> child(String segment) {
        if (!segment.startsWith("{")) {
            return literals.computeIfAbsent(segment, absent -> new PathTree<>());
        }
        if (placeholder == null) {
            placeholder = new PathTree<>();
        }
        return placeholder;
    }

    /** Adds the routes that match a path to {@code found}, in no particular order. */
    void find(String path, List<Match<R>> found) {
        find(path, 0, List.of(), found);
    }

    private void find(String path, int from, List<String> variables, List<Match<R>> found) {
        if (from > path.length()) {
            for (R route : routes) {
                found.add(new Match<>(route, variables));
            }
            return;
        }
        int slash = path.indexOf('/', from);
        int until = slash < 0 ? path.length() : slash;
        String segment = path.substring(from, until);
        PathTree<R> literal = literals.get(segment);
        if (literal != null) {
            literal.find(path, until + 1, variables, found);
        }
        if (placeholder != null && !segment.isEmpty()) {
            List<String> more = new ArrayList<>(variables);
            more.add(segment);
            placeholder.find(path, until + 1, more, found);
        }
    }
}
