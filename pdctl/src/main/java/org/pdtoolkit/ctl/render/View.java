package org.pdtoolkit.ctl.render;

import java.util.Map;
import org.pdtoolkit.ctl.client.Body;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.WriteWatch;

/** A command result that can be printed in every {@link Format}. */
public interface View {
    /** Returns the result exactly as pd-ctl would print it, including the final newline. */
    String raw();

    /** Returns the value for JSON output; see {@link Json}. */
    Object tree();

    /** Prints {@link #raw}. */
    default void printRaw(Console console) {
        console.data(raw());
    }

    /** Returns {@link #tree} as a JSON document, which is the input of a jq filter. */
    default Body json() {
        return Body.of(Json.compact(Output.tree(this)));
    }

    /** Returns the human-readable table. */
    default Table table() {
        return Table.of(tree());
    }

    /** Renders the result for the screen, by default as its table. */
    default String render(Screen screen, Colors paint) {
        return table().text(screen.columns(), paint);
    }

    /** Returns the values of the list's columns that one record of {@link #tree} lacks. */
    default Map<String, Object> extraColumns(Object record) {
        return Map.of();
    }

    /** Returns whether the table is the default format on a terminal. */
    default boolean defaultsToTable() {
        return false;
    }

    /** Returns a view that prints a response body unchanged. */
    static View body(String raw) {
        return new View() {
            @Override
            public String raw() {
                return raw;
            }

            @Override
            public Object tree() {
                return WriteWatch.describe(Json.parse(raw));
            }
        };
    }

    /**
     * Returns the result of a successful write: pd-ctl's "Success!", plus details in JSON output.
     */
    static View success(Map<String, ?> details) {
        return new View() {
            @Override
            public String raw() {
                return "Success!\n";
            }

            @Override
            public Object tree() {
                Map<String, Object> tree = new java.util.LinkedHashMap<>();
                tree.put("status", "success");
                tree.putAll(details);

                return tree;
            }

            @Override
            public Table table() {
                return Table.ofRow("Success!");
            }
        };
    }
}
