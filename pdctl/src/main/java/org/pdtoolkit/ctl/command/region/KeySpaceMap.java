package org.pdtoolkit.ctl.command.region;

import java.util.Arrays;
import java.util.List;
import org.pdtoolkit.ctl.cli.Sizes;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.RegionFacts;
import org.pdtoolkit.ctl.keys.KeyLabel;
import org.pdtoolkit.ctl.render.Paint;
import org.pdtoolkit.ctl.render.Ramp;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.View;

/**
 * The regions from the first to the last key as a page of cells, each as light as what is in it is
 * large or busy.
 *
 * @param by {@code size} or {@code heat}
 */
record KeySpaceMap(List<RegionFacts> regions, String by) implements View {
    static final int LABEL_COLUMNS = 14;

    private static final int AROUND_LINES = 4;
    private static final int CELL_COLUMNS_MAX = 8;
    // Less than this is never shown as much: a MiB in a minute, and the size at which regions
    // split.
    private static final double WARM = 1 << 20;
    private static final double FULL = 96 << 20;

    @Override
    public String raw() {
        return Json.pretty(tree());
    }

    @Override
    public Object tree() {
        return Slices.tree(regions);
    }

    @Override
    public boolean humanOnTerminal() {
        return true;
    }

    private boolean byHeat() {
        return by.equals("heat");
    }

    @Override
    public String drawn(Screen screen, Paint paint) {
        int room = Math.max(1, screen.width() - LABEL_COLUMNS);
        int lines = Math.max(1, screen.rows() - AROUND_LINES);
        int spacious = room * lines / Math.max(1, regions.size());
        int width = Math.max(1, Math.min(CELL_COLUMNS_MAX, spacious));
        int inLine = Math.max(1, room / width);
        List<List<RegionFacts>> slices = Slices.of(regions, inLine * lines);
        double[] amounts = slices.stream().mapToDouble(this::amount).toArray();
        double most = Math.max(byHeat() ? WARM : FULL, Arrays.stream(amounts).max().orElse(0));
        Ramp ramp = new Ramp(paint);
        StringBuilder text = new StringBuilder();
        String what = byHeat() ? "written and read, busiest region" : "mean size of a region";
        long inCell = Math.round((double) regions.size() / Math.max(1, slices.size()));
        text.append(Slices.total(regions)).append("; a cell is ");
        text.append(inCell > 1 ? inCell + " regions" : "a region").append('\n');
        for (int from = 0; from < amounts.length; from += inLine) {
            int until = Math.min(amounts.length, from + inLine);
            double[] levels = new double[until - from];
            for (int i = from; i < until; i++) {
                levels[i - from] = level(amounts[i], most);
            }
            text.append(label(slices.get(from).get(0), paint)).append(ramp.row(levels, width));
            text.append('\n');
        }
        String legend = "0 " + ramp.scale() + " " + Sizes.text(most) + "  " + what;
        return text.append(legend).append('\n').toString();
    }

    /** The busiest region counts, however many quiet ones are in the same cell. */
    private double amount(List<RegionFacts> slice) {
        return byHeat()
                ? slice.stream().mapToLong(RegionFacts::flowBytes).max().orElse(0)
                : slice.stream().mapToLong(RegionFacts::sizeMib).average().orElse(0) * (1 << 20);
    }

    /** Heat spans several powers of ten; its root keeps the lukewarm apart from the cold. */
    private double level(double amount, double most) {
        double share = most == 0 ? 0 : amount / most;
        return byHeat() ? Math.sqrt(share) : share;
    }

    static String label(RegionFacts region, Paint paint) {
        String key = region.startKey().isEmpty() ? "(start)" : KeyLabel.of(region.startKey());
        return SafeText.cell(paint.plain(key), LABEL_COLUMNS);
    }
}
