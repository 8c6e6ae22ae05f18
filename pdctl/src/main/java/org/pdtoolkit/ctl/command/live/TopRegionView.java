package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.cli.ExplanationView;
import org.pdtoolkit.ctl.cli.RegionText;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Sections;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.timeline.Gap;
import org.pdtoolkit.ctl.timeline.RegionHistory;
import org.pdtoolkit.ctl.timeline.Timeline;
import org.pdtoolkit.ctl.timeline.TimelineEvent;
import org.pdtoolkit.ctl.timeline.TimelinePrinter;
import org.pdtoolkit.schedule.region.Region;

/**
 * The view of {@code top} for one region: its state, explanation and history. Each is read on its
 * own, so the history appears without a PD leader, and a slow history delays nothing else.
 */
final class TopRegionView implements TopView {
    private static final Duration PERIOD = Duration.ofDays(7);
    private static final Duration HISTORY_INTERVAL_MIN = Duration.ofSeconds(10);
    private static final int EVENTS_MAX = 200;

    /** The rows of a section that do not scroll: a blank line and the title. */
    private static final int TITLE_ROWS = 2;

    private final String id;
    private final TopRead<TopRegions.Row> region;
    private final TopRead<ExplanationView> explanation;
    private final TopRead<RegionHistory> history;
    private int scrolled;
    private int scrollMax;

    TopRegionView(String id, Connection connection, Duration interval) {
        this.id = id;
        region = new TopRead<>(() -> region(new PdClient(connection), id), interval);
        explanation = new TopRead<>(() -> explanation(new PdClient(connection), id), interval);
        history =
                new TopRead<>(
                        () -> history(connection, id),
                        interval.compareTo(HISTORY_INTERVAL_MIN) > 0
                                ? interval
                                : HISTORY_INTERVAL_MIN);
    }

    private static TopRegions.Row region(PdClient client, String id) {
        Region found = RegionScan.byId(client, id);
        if (found == null) {
            throw CtlException.notFound("PD does not know the region; it may have been merged", "");
        }
        return TopRegions.Row.of(found);
    }

    private static ExplanationView explanation(PdClient client, String id) {
        try {
            String body =
                    client.call("explain the region", SchedulingApi.EXPLAIN_REGION.at(id)).body();
            return ExplanationView.of(body);
        } catch (CtlException e) {
            throw e.isMissingRoute()
                    ? new CtlException(e.exit(), "not available: only pd-node explains regions", "")
                    : e;
        }
    }

    private static RegionHistory history(Connection connection, String id) {
        TimeRange period = new TimeRange(connection.now().minus(PERIOD), Timeline.OPEN_END);
        return RegionHistory.ofRegion(connection, id, period, EVENTS_MAX);
    }

    @Override
    public void press(int key) {
        scrolled = TopCursor.moved(scrolled, key, scrollMax);
    }

    @Override
    public boolean refresh(boolean paused) {
        boolean changed = region.refresh(paused);
        changed |= explanation.refresh(paused);
        changed |= history.refresh(paused);
        return changed;
    }

    @Override
    public void addTo(Sections sections, TopPage page) {
        page.addAlarms(sections);
        List<String> lines = new ArrayList<>(lines(region, page, row -> state(row, page)));
        lines.addAll(heading(explanation.title("EXPLANATION"), page));
        lines.addAll(
                lines(
                        explanation,
                        page,
                        view ->
                                view.withNames(page.names())
                                        .render(page.screen(), page.paint())
                                        .lines()
                                        .toList()));
        lines.addAll(heading(history.title("HISTORY, NEWEST FIRST"), page));
        lines.addAll(lines(history, page, found -> events(found.result(), page)));
        scrollMax = Math.max(0, lines.size() - Math.max(1, sections.freeRows() - TITLE_ROWS));
        scrolled = Math.min(scrolled, scrollMax);
        String title = region.title("REGION " + page.paint().sanitize(id));
        sections.section(
                scrolled == 0 ? title : title + ", " + scrolled + " more above",
                1,
                lines.subList(scrolled, lines.size()));
    }

    private static List<String> heading(String title, TopPage page) {
        return List.of("", page.paint().as(Colors.Style.HEADING, title));
    }

    private static <T> List<String> lines(
            TopRead<T> read, TopPage page, Function<T, List<String>> render) {
        return read.value() == null ? page.wrapped(read.problem()) : render.apply(read.value());
    }

    private static List<String> state(TopRegions.Row row, TopPage page) {
        List<String> lines =
                new ArrayList<>(
                        page.wrapped(row.start(page.names()) + " to " + row.end(page.names())));
        String peers = "stores " + RegionText.peers(row.region()) + " (*=leader)";
        lines.addAll(page.wrapped(row.sizeMib() + " MiB, " + peers));
        return lines;
    }

    private List<String> events(Timeline.Result result, TopPage page) {
        ZoneId zone = ZoneId.systemDefault();
        List<String> lines = new ArrayList<>();
        List<String> footnotes = new ArrayList<>();
        for (Gap gap : result.gaps()) {
            (gap.beforeHistory() ? footnotes : lines).addAll(page.wrapped(gap.text(zone)));
        }
        for (int i = result.events().size() - 1; i >= 0; i--) {
            TimelineEvent event = result.events().get(i);
            lines.addAll(
                    page.wrapped(
                            time(event.time(), zone) + "  ",
                            TimelinePrinter.text(event, page.names())));
        }
        if (result.events().isEmpty() && result.supported()) {
            lines.add("found no events in the last " + PERIOD.toDays() + " days");
        }
        if (result.truncated()) {
            lines.addAll(page.wrapped("for older events, run 'pdctl region history " + id + "'"));
        }
        lines.addAll(footnotes);
        result.notes().forEach(note -> lines.addAll(page.wrapped(note)));
        return lines;
    }

    /** Returns the local time without the year. */
    private static String time(Instant time, ZoneId zone) {
        return Times.local(time, zone).substring("2026-".length());
    }

    @Override
    public void close() {
        region.close();
        explanation.close();
        history.close();
    }
}
