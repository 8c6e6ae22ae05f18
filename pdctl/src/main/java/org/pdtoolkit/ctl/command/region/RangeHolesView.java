package org.pdtoolkit.ctl.command.region;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.ResponseView;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.tidb.TableNames;

/**
 * The key ranges that no region covers. PD's response lists pairs of hex keys.
 *
 * @param terminal whether to say that there are none; scripts test for empty output instead
 */
record RangeHolesView(String raw, TableNames names, boolean terminal)
        implements TableView, ResponseView {

    @Override
    public Table table() {
        List<List<String>> rows = new ArrayList<>();
        for (List<String> keys : Json.read(RegionApi.HOLES, raw)) {
            String end = keys.get(1);
            rows.add(List.of(names.start(keys.get(0)), end.isEmpty() ? "(end)" : names.key(end)));
        }
        return new Table(List.of("START", "END"), rows);
    }

    @Override
    public String render(Screen screen, Colors paint) {
        if (Json.read(RegionApi.HOLES, raw).isEmpty()) {
            return terminal ? "no holes: the regions cover all keys\n" : "";
        }
        return table().text(screen.columns(), paint);
    }
}
