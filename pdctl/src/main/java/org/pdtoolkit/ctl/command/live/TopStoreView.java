package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.pdtoolkit.ctl.cli.RegionText;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.command.live.TopRegions.Order;
import org.pdtoolkit.ctl.command.live.TopRegions.Row;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Sections;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.ctl.tidb.TableNames;

/** The view of {@code top} that lists the regions of a store. */
final class TopStoreView implements TopView {
    private static final int KEY_COLUMNS_MIN = 16;
    private static final int PEERS_COLUMNS_MAX = 24;

    private final String store;
    private final Connection connection;
    private final Duration interval;
    private final TableNames filterNames;
    private final TopCursor cursor = new TopCursor();
    private Order order = Order.KEY;
    private TopFilter filter = TopFilter.NONE;
    private TopRead<TopRegions> read;

    TopStoreView(String store, Connection connection, Duration interval, TableNames filterNames) {
        this.filterNames = filterNames;
        this.store = store;
        this.connection = connection;
        this.interval = interval;
        read = start(order, filter);
    }

    private TopRead<TopRegions> start(Order by, TopFilter only) {
        PdClient client = new PdClient(connection);
        return new TopRead<>(() -> TopRegions.read(client, store, by, only, filterNames), interval);
    }

    /** Reads again, because another order or filter selects other regions from a long list. */
    private void restart() {
        read.close();
        read = start(order, filter);
    }

    private List<String> ids() {
        return read.value() == null
                ? List.of()
                : read.value().rows().stream().map(Row::id).toList();
    }

    @Override
    public void press(int key) {
        if (key == 's' || key == 'S') {
            order = Order.values()[(order.ordinal() + 1) % Order.values().length];
            restart();
        } else {
            cursor.press(key, ids());
        }
    }

    @Override
    public TopView open() {
        String id = cursor.pick(ids());
        return id == null ? null : new TopRegionView(id, connection, interval);
    }

    @Override
    public TopFilter filter() {
        return filter;
    }

    @Override
    public void setFilter(TopFilter other) {
        filter = other;
        restart();
    }

    @Override
    public boolean refresh(boolean paused) {
        return read.refresh(paused);
    }

    @Override
    public String order() {
        return order.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void addTo(Sections sections, TopPage page) {
        page.addAlarms(sections);
        sections.head(page.paint().sanitize(page.sample().storeLine(store)));
        TopRegions regions = read.value();
        if (regions == null) {
            sections.section(read.title("REGIONS"), 1, page.wrapped(read.problem()));
            return;
        }
        page.wrapped(read.title(summary(regions))).forEach(sections::head);
        List<List<String>> table = new ArrayList<>();
        table.add(List.of("REGION", "ROLE", "SIZE", "WRITTEN", "READ", "STORES", "START", "END"));
        int selected = cursor.index(ids());
        for (Row row : regions.rows()) {
            boolean nearScreen = Math.abs(table.size() - 1 - selected) < page.screen().rows();
            table.add(cells(row, nearScreen ? page.names() : TableNames.NONE));
        }
        int[] widths = widths(table, page.screen().width());
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < table.size(); i++) {
            StringBuilder line = new StringBuilder(TopCursor.marker(i > 0 && i - 1 == selected));
            for (int column = 0; column < widths.length; column++) {
                String text = page.paint().sanitize(table.get(i).get(column));
                line.append(widths[column] == 0 ? "" : SafeText.cell(text, widths[column]));
            }
            lines.add(line.toString().stripTrailing());
        }
        sections.section(lines.get(0), 1, lines.subList(1, lines.size()), selected);
    }

    private String summary(TopRegions regions) {
        String text = TopPage.number((double) regions.total()) + " regions";
        if (!filter.isEmpty()) {
            String matching = TopPage.number((double) regions.matching());
            text = "filter '" + filter.text() + "': " + matching + " of " + text;
        }
        return regions.matching() > regions.rows().size()
                ? text + "; the first " + TopPage.number(TopRegions.ROWS_MAX) + " by " + order()
                : text;
    }

    private List<String> cells(Row row, TableNames names) {
        return List.of(
                row.id(),
                row.role(store),
                row.sizeMib() + " MiB",
                Sizes.text((double) row.writtenBytes()),
                Sizes.text((double) row.readBytes()),
                RegionText.peers(row.region()),
                row.start(names),
                row.end(names));
    }

    /** Returns the column widths. The keys share the rest; a narrow screen omits the end key. */
    private static int[] widths(List<List<String>> table, int screen) {
        int[] widths = new int[table.get(0).size()];
        int start = widths.length - 2;
        int rest = screen - TopCursor.marker(false).length();
        for (int column = 0; column < start; column++) {
            for (List<String> row : table) {
                int needed = row.get(column).length() + 2;
                widths[column] = Math.min(PEERS_COLUMNS_MAX, Math.max(widths[column], needed));
            }
            rest -= widths[column];
        }
        widths[start + 1] = rest >= 2 * KEY_COLUMNS_MIN ? rest / 2 : 0;
        widths[start] = rest > 2 ? rest - widths[start + 1] : 0;
        return widths;
    }

    @Override
    public void close() {
        read.close();
    }
}
