package org.pdtoolkit.ctl.command.store;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.StoreMaintenance;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.text.Sizes;

/**
 * Shows stores as JSON or as a table with one row per store. As in pd-ctl, the JSON omits the
 * numeric state fields, because {@code state_name} already shows the state.
 *
 * @param single whether the body is one store instead of a list
 * @param hidden the store fields to omit
 * @param inMaintenance reads the stores in maintenance, which only the table shows
 */
record StoreView(String body, boolean single, Set<String> hidden, Supplier<Set<Long>> inMaintenance)
        implements TableView {
    StoreView(String body, boolean single, Set<String> hidden) {
        this(body, single, hidden, Set::of);
    }

    /** Returns a view whose table marks the stores in maintenance. */
    StoreView withMaintenance(Invocation call) {
        return new StoreView(
                body,
                single,
                hidden,
                () -> StoreMaintenance.listIfPossible(call.failFastClient()).keySet());
    }

    @Override
    public String raw() {
        return hidden.isEmpty() ? body + "\n" : TableView.super.raw();
    }

    @Override
    public Object tree() {
        return without(Json.parse(body));
    }

    private Object without(Object tree) {
        if (tree instanceof List<?> list) {
            return list.stream().map(this::without).toList();
        }
        if (!(tree instanceof Map<?, ?> map)) {
            return tree;
        }
        Map<String, Object> kept = new LinkedHashMap<>();
        map.forEach((name, value) -> {
            if (!hidden.contains(name)) {
                kept.put(name.toString(), without(value));
            }
        });
        return kept;
    }

    /** Adds the sizes as numbers. They have the precision of PD's text, about four digits. */
    @Override
    public Map<String, Object> extraColumns(Object record) {
        StoreApi.StoreStatistics status = Json.convert(StoreApi.Store.class, record).status();
        return Map.of(
                "status.capacity_bytes",
                Math.round(Sizes.bytes(status.capacity())),
                "status.available_bytes",
                Math.round(Sizes.bytes(status.available())),
                "status.used_size_bytes",
                Math.round(Sizes.bytes(status.usedSize())));
    }

    /** Moves the labels, and if necessary the address, to a second line on a narrow screen. */
    @Override
    public String render(Screen screen, Colors paint) {
        Table all = table();
        int count = all.headings().size();
        for (int kept = count; kept >= count - 2 && screen.columns() > 0; kept--) {
            int width = kept;
            Table first =
                    new Table(
                            all.headings().subList(0, width),
                            all.rows().stream().map(row -> row.subList(0, width)).toList());
            if (first.text(0, Colors.NONE)
                    .lines()
                    .allMatch(line -> SafeText.width(line) <= screen.columns())) {
                return twoLines(all, first, screen, paint);
            }
        }
        return all.text(screen.columns(), paint);
    }

    private static String twoLines(Table all, Table first, Screen screen, Colors paint) {
        List<String> lines = first.text(0, paint).lines().toList();
        StringBuilder text = new StringBuilder(lines.get(0)).append('\n');
        for (int i = 0; i < all.rows().size(); i++) {
            List<String> row = all.rows().get(i);
            String rest =
                    String.join("  ", row.subList(first.headings().size(), row.size())).strip();
            text.append(lines.get(i + 1)).append('\n');
            if (!rest.isEmpty()) {
                text.append(Table.ofRow("", "", rest).wrapped(screen.columns(), paint));
            }
        }
        return text.toString();
    }

    @Override
    public Table table() {
        StoreApi.Stores list =
                single
                        ? new StoreApi.Stores(
                                1, List.of(Json.read(StoreApi.STORE, body)), null, List.of())
                        : Json.read(StoreApi.STORES, body);
        Set<Long> marked = inMaintenance.get();
        List<List<String>> rows = new ArrayList<>();
        for (StoreStatus store : list.stores().stream().map(StoreStatus::new).toList()) {
            rows.add(
                    List.of(
                            store.idText(),
                            store.state() + (marked.contains(store.id()) ? ", maintenance" : ""),
                            Long.toString(store.leaderCount()),
                            Long.toString(store.regionCount()),
                            store.status().usedSize(),
                            store.status().available(),
                            store.address(),
                            String.join(",", store.labelTexts())));
        }
        for (StoreApi.UnregisteredStore store : list.unregistered()) {
            String regions = Long.toString(store.regionCount());
            rows.add(
                    List.of(
                            Long.toUnsignedString(store.id()),
                            "Unregistered",
                            "",
                            regions,
                            "",
                            "",
                            store.sourceAddress(),
                            ""));
        }
        return new Table(
                List.of("ID", "STATE", "LEADERS", "REGIONS", "USED", "FREE", "ADDRESS", "LABELS"),
                rows);
    }
}
