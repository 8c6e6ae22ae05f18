package org.pdtoolkit.ctl.cli;

import java.util.function.Function;
import org.pdtoolkit.ctl.render.ResponseView;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;

/**
 * A PD response with a custom table layout.
 *
 * @param raw the response body, as pd-ctl prints it
 * @param columns builds the table from the parsed body
 */
public record TabularResponse(String raw, Function<Object, Table> columns)
        implements TableView, ResponseView {

    @Override
    public Table table() {
        return columns.apply(tree());
    }
}
