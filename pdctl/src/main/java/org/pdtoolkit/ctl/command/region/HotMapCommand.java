package org.pdtoolkit.ctl.command.region;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TableOption;
import org.pdtoolkit.ctl.cli.TimeOptions;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.keys.Keys;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.text.TimeParser;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.schedule.heat.HeatSample;
import org.pdtoolkit.schedule.region.KeySpan;

/** {@code hot map}: draws the load by key range and time. */
final class HotMapCommand {
    private static final String BY = "--by";
    private static final String ROWS = "--rows";
    private static final String SVG = "--svg";
    private static final List<String> SUBJECTS = List.of("write", "read");

    /** The size of the matrix in JSON and SVG, which does not depend on the screen. */
    private static final int FILE_ROWS = 64;

    private static final int FILE_COLUMNS = 121;
    private static final int SCREEN_ROWS_MIN = 12;

    private HotMapCommand() {}

    static CommandNode node() {
        CommandNode map =
                CommandNode.command(
                                "map", "Draws the load by key range and time.", HotMapCommand::run)
                        .readsBundle()
                        .schema(HeatMap.Output.class);
        return TimeOptions.addTo(
                        TableOption.addTo(map), "start of the period; default: 1h before its end")
                .option(BY, "WHAT", "write (default) or read", SUBJECTS)
                .option(HeatKeys.PREFIX, "KEY", "only this table, index, keyspace or key prefix")
                .option(HeatKeys.FROM, "KEY", "only keys from this one on")
                .option(HeatKeys.TO, "KEY", "only keys before this one")
                .option(
                        HeatKeys.FORMAT,
                        "FORMAT",
                        "format of the keys: table (default), hex, raw or encode",
                        Keys.FORMATS)
                .option(
                        ROWS,
                        "N",
                        "at most N rows; default: the screen's, or 64 in JSON and SVG",
                        List.of("20", "40", "128"))
                .option(SVG, "FILE", "also save the map as an SVG image")
                .about(
                        "A cell is a range's busiest region; pd-server has only hot ones.",
                        TimeParser.HELP)
                .example(
                        "pdctl hot map --since 6h --svg map.svg",
                        "pdctl hot map --by read --table shop.orders --since 03:00 --until 04:00");
    }

    private static void run(Invocation call) {
        String by = call.option(BY) == null ? SUBJECTS.get(0) : call.option(BY);
        if (!SUBJECTS.contains(by)) {
            throw CtlException.usage(
                    "invalid --by '" + by + "': expected write or read",
                    "for example: pdctl hot map --by read");
        }
        int rows = rows(call.option(ROWS));
        TimeRange period = TimeOptions.range(call, Duration.ofHours(1));
        Connection connection = call.settings().connection();
        MapView view;
        if (connection.isOffline()) {
            // A bundle returns all samples, whatever the keys and the number of columns.
            HeatData all = HeatData.read(connection, period, KeySpan.ALL, FILE_COLUMNS);
            HeatKeys keys = HeatKeys.parse(call, HeatKeys.areRedacted(all.samples()));
            view = new MapView(call, keys, columns -> all.slice(keys.span()), by, rows);
        } else {
            HeatKeys keys = HeatKeys.parse(call, false);
            view =
                    new MapView(
                            call,
                            keys,
                            columns -> HeatData.read(connection, period, keys.span(), columns),
                            by,
                            rows);
        }
        call.show(view);
        if (call.option(SVG) != null) {
            save(call, view.forFile(), UserFiles.expandHome(call, call.option(SVG)));
        }
    }

    /** Returns the value of {@code --rows}, or 0 if it was not given. */
    private static int rows(String text) {
        if (text == null) {
            return 0;
        }
        int rows = text.matches("\\d{1,3}") ? Integer.parseInt(text) : 0;
        if (rows < 1 || rows > HeatSample.RANGES_MAX) {
            throw CtlException.usage(
                    "invalid --rows '" + text + "': expected 1 to " + HeatSample.RANGES_MAX,
                    "for example: pdctl hot map --rows 40");
        }
        return rows;
    }

    private static void save(Invocation call, HeatMap map, String file) {
        if (map.matrix().rows().isEmpty()) {
            throw CtlException.failed(
                    file + " was not written, because there are no samples of this period",
                    "choose a longer period with --since");
        }
        try {
            Files.writeString(Path.of(file), HeatMapSvg.draw(map));
        } catch (IOException | InvalidPathException e) {
            throw CtlException.failed(
                    "cannot write " + file + ": " + UserFiles.reason(e),
                    "specify a writable file with --svg",
                    e);
        }
        call.note("saved the map to " + file);
    }

    /** Reads the data and reduces it to the size that the output format needs. */
    private static final class MapView implements TableView {
        private final Invocation call;
        private final HeatKeys keys;
        private final IntFunction<HeatData> dataForColumns;
        private final String by;
        private final int rows;
        private final ZoneId zone;
        private HeatMap forFile;

        MapView(
                Invocation call,
                HeatKeys keys,
                IntFunction<HeatData> dataForColumns,
                String by,
                int rows) {
            this.call = call;
            this.keys = keys;
            this.dataForColumns = dataForColumns;
            this.by = by;
            this.rows = rows;
            zone = TimeOptions.parser(call).zone();
        }

        HeatMap forFile() {
            if (forFile == null) {
                HeatData data = dataForColumns.apply(FILE_COLUMNS);
                forFile = map(data, FILE_ROWS, FILE_COLUMNS);
            }
            return forFile;
        }

        private HeatMap map(HeatData all, int fitting, int columns) {
            HeatData data = all.only(keys.table());
            HeatMatrix matrix = HeatMatrix.of(data, by, rows == 0 ? fitting : rows, columns);
            return new HeatMap(data, by, matrix.only(keys.table()), zone, call.names());
        }

        @Override
        public String raw() {
            Colors paint = call.session().console().paint();
            return render(call.session().console().screen(), paint.on() ? Colors.NONE : paint);
        }

        @Override
        public Object tree() {
            forFile().data().notes().forEach(call::note);
            return forFile().tree();
        }

        @Override
        public Map<String, Object> extraColumns(Object record) {
            return Map.of("times", forFile().columnNames());
        }

        @Override
        public String render(Screen screen, Colors paint) {
            int fitting = Math.max(SCREEN_ROWS_MIN, screen.rows() - HeatMapText.AROUND_LINES);
            int columns = HeatMapText.columnsMax(screen.width(), HeatMapText.LABEL_COLUMNS);
            HeatData data = dataForColumns.apply(columns);
            HeatMap map = map(data, fitting, columns);
            int labels =
                    Math.max(
                            HeatMapText.LABEL_COLUMNS,
                            Math.min(map.namesWidth(), screen.width() / 2));
            if (labels > HeatMapText.LABEL_COLUMNS) {
                map = map(data, fitting, HeatMapText.columnsMax(screen.width(), labels));
            }
            return HeatMapText.draw(map, keys, screen.width(), labels, paint);
        }
    }
}
