package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.model.ClusterState.Store;
import org.pdtoolkit.ctl.render.Sections;
import org.pdtoolkit.ctl.tidb.TableNames;

/** The first view of {@code top}: the latest sample, and the order and selection of its stores. */
final class TopOverview implements TopView {
    /** The sort orders of the stores. All but the first put the largest value on top. */
    private enum Order {
        ID,
        LEADERS,
        REGIONS,
        DISK,
        WRITE,
        READ
    }

    private final Supplier<Connection> connection;
    private final Duration interval;
    private final TableNames names;
    private final TopCursor cursor = new TopCursor();
    private final TopHistory history = new TopHistory();
    private TopSample sample;
    private Order order = Order.ID;
    private TopFilter filter = TopFilter.NONE;

    /** The connection, the interval and the names are for the views that this one opens. */
    TopOverview(
            TopSample first, Supplier<Connection> connection, Duration interval, TableNames names) {
        this.names = names;
        this.sample = first;
        this.connection = connection;
        this.interval = interval;
    }

    void add(TopSample fresh) {
        history.add(fresh);
        sample = fresh;
    }

    TopSample sample() {
        return sample;
    }

    TopHistory history() {
        return history;
    }

    /** Returns the stores that match the filter, in the order of the screen. */
    List<Store> stores() {
        // List the stores that need attention first, so that a small screen does not cut them off.
        return sample.stores().stream()
                .filter(store -> filter.matches(store.id(), sample.describe(store)))
                .sorted(
                        Comparator.comparing((Store store) -> sample.stateOf(store).equals("Up"))
                                .thenComparingDouble(store -> -sortValue(store)))
                .toList();
    }

    private double sortValue(Store store) {
        return switch (order) {
            case ID -> 0;
            case LEADERS -> (double) store.leaders();
            case REGIONS -> (double) store.regions();
            case DISK -> TopPage.usedShare(store);
            case WRITE -> store.writeRate();
            case READ -> store.readRate();
        };
    }

    private List<String> ids() {
        return stores().stream().map(Store::id).toList();
    }

    /** Returns the index of the selected store in {@link #stores}, or -1 if that is empty. */
    int selected() {
        return cursor.index(ids());
    }

    @Override
    public void press(int key) {
        if (key == 's' || key == 'S') {
            order = Order.values()[(order.ordinal() + 1) % Order.values().length];
        } else {
            cursor.press(key, ids());
        }
    }

    @Override
    public TopView open() {
        String id = cursor.pick(ids());
        return id == null
                ? null
                : new TopStoreView(id, connection.get(), interval, names.waiting());
    }

    @Override
    public TopFilter filter() {
        return filter;
    }

    @Override
    public void setFilter(TopFilter other) {
        filter = other;
    }

    @Override
    public boolean refresh(boolean paused) {
        return false;
    }

    @Override
    public String order() {
        return order.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void addTo(Sections sections, TopPage page) {
        page.addTables(sections, this, history);
    }
}
