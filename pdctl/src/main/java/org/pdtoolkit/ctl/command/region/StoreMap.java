package org.pdtoolkit.ctl.command.region;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.model.RegionSummary;
import org.pdtoolkit.ctl.render.ColorScale;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.tidb.TableNames;

/**
 * Draws one row per store, showing the store's share of the leaders in each slice of the key space.
 */
record StoreMap(List<RegionSummary> regions, TableNames names) implements TableView {
    private static final int AROUND_LINES = 5;
    private static final int LINES_MAX = 3;
    private static final int COUNT_COLUMNS = 9;

    @Override
    public Object tree() {
        return Slices.tree(regions);
    }

    @Override
    public String render(Screen screen, Colors paint) {
        Map<Long, Integer> led = new HashMap<>();
        for (RegionSummary region : regions) {
            region.stores().forEach(store -> led.merge(store, 0, Integer::sum));
            if (region.leaderStore() > 0) {
                led.merge(region.leaderStore(), 1, Integer::sum);
            }
        }
        List<Long> stores = new ArrayList<>(led.keySet());
        stores.sort(Comparator.naturalOrder());
        int lines = Math.max(1, screen.rows() - AROUND_LINES);
        if (stores.size() > lines) {
            // The screen has too few rows for all stores, so show the stores with the most leaders.
            stores.sort(Comparator.comparing(led::get, Comparator.reverseOrder()));
        }
        List<Long> shown = stores.subList(0, Math.min(lines, stores.size()));
        int room = Math.max(1, screen.width() - KeySpaceMap.LABEL_COLUMNS - COUNT_COLUMNS);
        int width = Math.max(1, room / Math.max(1, regions.size()));
        List<List<RegionSummary>> slices = Slices.of(regions, room);
        ColorScale ramp = new ColorScale(paint);
        List<Map<Long, Double>> shares = slices.stream().map(StoreMap::shares).toList();
        // Use the brightest colour only where a store has at least twice its fair share of the
        // leaders, so that a balanced cluster does not look hot.
        double most = Math.min(1, 2.0 / Math.max(1, stores.size()));
        for (Map<Long, Double> share : shares) {
            most = Math.max(most, share.values().stream().max(Double::compare).orElse(0.0));
        }
        double full = most;
        int thick = Math.max(1, Math.min(LINES_MAX, lines / Math.max(1, shown.size())));
        StringBuilder text = new StringBuilder(Slices.total(regions));
        text.append("; leaders by store\n");
        for (long store : shown) {
            double[] levels =
                    shares.stream().mapToDouble(s -> s.getOrDefault(store, -1.0) / full).toArray();
            String row = ramp.row(levels, width);
            for (int i = 0; i < thick; i++) {
                String name = i == 0 ? "store " + store : "";
                text.append(SafeText.cell(name, KeySpaceMap.LABEL_COLUMNS)).append(row);
                text.append(i == 0 ? " " + led.get(store) : "").append('\n');
            }
        }
        text.append(keys(slices, width, paint)).append('\n');
        text.append("0 ").append(ramp.scale()).append(' ').append(Math.round(full * 100));
        text.append("% of the leaders in a slice");
        int hidden = stores.size() - shown.size();
        text.append(hidden > 0 ? "; " + hidden + " stores with fewer leaders not shown" : "");
        return text.append('\n').toString();
    }

    /**
     * Returns, by store id, the fraction of the given regions that each store leads. Omits stores
     * that have no peer in these regions.
     */
    private static Map<Long, Double> shares(List<RegionSummary> slice) {
        Map<Long, Double> shares = new HashMap<>();
        for (RegionSummary region : slice) {
            region.stores().forEach(store -> shares.merge(store, 0.0, Double::sum));
            shares.computeIfPresent(region.leaderStore(), (s, n) -> n + 1.0 / slice.size());
        }
        return shares;
    }

    /**
     * Returns the labels of the horizontal axis: the start keys of the displayed key ranges, as
     * many as fit the width.
     */
    private String keys(List<List<RegionSummary>> slices, int width, Colors paint) {
        StringBuilder line = new StringBuilder(" ".repeat(KeySpaceMap.LABEL_COLUMNS));
        int every = Math.max(1, (KeySpaceMap.LABEL_COLUMNS + width) / width);
        for (int i = 0; i + every / 2 < slices.size(); i += every) {
            String key = KeySpaceMap.label(slices.get(i).get(0), names, paint);
            int room = Math.min(every, slices.size() - i) * width;
            line.append(SafeText.cell("|" + key.strip(), room));
        }
        return line.toString().stripTrailing();
    }
}
