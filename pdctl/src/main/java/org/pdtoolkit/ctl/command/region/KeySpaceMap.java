package org.pdtoolkit.ctl.command.region;

import java.util.Arrays;
import java.util.List;
import org.pdtoolkit.ctl.model.RegionSummary;
import org.pdtoolkit.ctl.render.ColorScale;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.ctl.tidb.TableNames;

/**
 * Draws the regions in key order as a grid of cells. A brighter cell has larger or hotter regions.
 *
 * @param by {@code size} or {@code heat}
 */
record KeySpaceMap(List<RegionSummary> regions, String by, TableNames names) implements TableView {
    static final int LABEL_COLUMNS = 14;

    private static final int AROUND_LINES = 4;
    private static final int CELL_COLUMNS_MAX = 8;
    // The smallest value that can get the brightest colour, so that an idle cluster does not look
    // hot. It is 1 MiB per minute in a heat map. A size map uses the region split size instead.
    private static final double WARM = 1 << 20;
    private static final double FULL = 96 << 20;

    @Override
    public Object tree() {
        return Slices.tree(regions);
    }

    private boolean byHeat() {
        return by.equals("heat");
    }

    @Override
    public String render(Screen screen, Colors paint) {
        int room = Math.max(1, screen.width() - LABEL_COLUMNS);
        int lines = Math.max(1, screen.rows() - AROUND_LINES);
        int spacious = room * lines / Math.max(1, regions.size());
        int width = Math.max(1, Math.min(CELL_COLUMNS_MAX, spacious));
        int inLine = Math.max(1, room / width);
        List<List<RegionSummary>> slices = Slices.of(regions, inLine * lines);
        double[] amounts = slices.stream().mapToDouble(this::amount).toArray();
        double most = Math.max(byHeat() ? WARM : FULL, Arrays.stream(amounts).max().orElse(0));
        ColorScale ramp = new ColorScale(paint);
        StringBuilder text = new StringBuilder();
        String what = byHeat() ? "read and written by the hottest region" : "mean region size";
        long inCell = Math.round((double) regions.size() / Math.max(1, slices.size()));
        text.append(Slices.total(regions)).append("; each cell is ");
        text.append(inCell > 1 ? inCell + " regions" : "one region").append('\n');
        for (int from = 0; from < amounts.length; from += inLine) {
            int until = Math.min(amounts.length, from + inLine);
            double[] levels = new double[until - from];
            for (int i = from; i < until; i++) {
                levels[i - from] = level(amounts[i], most);
            }
            text.append(label(slices.get(from).get(0), names, paint))
                    .append(ramp.row(levels, width));
            text.append('\n');
        }
        String legend = "0 " + ramp.scale() + " " + Sizes.text(most) + "  " + what;
        return text.append(legend).append('\n').toString();
    }

    /**
     * Returns the value that a cell shows for its regions. A size map uses their mean size. A heat
     * map uses their highest traffic, so that cold regions do not hide a hot one.
     */
    private double amount(List<RegionSummary> slice) {
        return byHeat()
                ? slice.stream().mapToLong(RegionSummary::flowBytes).max().orElse(0)
                : slice.stream().mapToLong(RegionSummary::sizeMib).average().orElse(0) * (1 << 20);
    }

    /**
     * Returns the brightness of a cell. Region traffic spans orders of magnitude, so a heat map
     * uses the square root to keep cells with moderate traffic visible.
     */
    private double level(double amount, double most) {
        double share = most == 0 ? 0 : amount / most;
        return byHeat() ? Math.sqrt(share) : share;
    }

    /** Returns the start key. A name leaves no room for the row or index. */
    static String label(RegionSummary region, TableNames names, Colors paint) {
        String table = names.isOn() ? names.tableOf(HeatData.key(region.startKey())) : "";
        String key = table.isEmpty() ? names.start(region.startKey()) : table;
        if (!table.isEmpty() && SafeText.width(key) >= LABEL_COLUMNS) {
            key = key.substring(key.indexOf('.'));
        }
        return SafeText.cell(paint.sanitize(key), LABEL_COLUMNS);
    }
}
