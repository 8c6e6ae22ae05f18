package org.pdtoolkit.ctl.render;

import org.pdtoolkit.ctl.client.Json;

/** A result that is a table on a terminal, and by default JSON elsewhere. */
public interface TableView extends View {
    @Override
    default String raw() {
        return Json.pretty(tree());
    }

    @Override
    default boolean defaultsToTable() {
        return true;
    }
}
