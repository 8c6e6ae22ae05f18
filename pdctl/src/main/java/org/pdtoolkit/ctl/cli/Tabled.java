package org.pdtoolkit.ctl.cli;

import java.util.function.Function;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

/**
 * A page of PD as it came, for which people get columns that fit it.
 *
 * @param raw what pd-ctl prints
 * @param columns makes them of the parsed page
 */
public record Tabled(String raw, Function<Object, Table> columns) implements View {
    @Override
    public Object tree() {
        return Json.parse(raw);
    }

    @Override
    public Table table() {
        return columns.apply(tree());
    }

    @Override
    public boolean humanOnTerminal() {
        return true;
    }
}
