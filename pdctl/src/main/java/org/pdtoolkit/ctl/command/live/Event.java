package org.pdtoolkit.ctl.command.live;

import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.cli.NamedView;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.OperatorText;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.tidb.TableNames;
import org.pdtoolkit.ctl.timeline.EventFilter;
import org.pdtoolkit.ctl.timeline.EventRecord;

/**
 * One line of {@code events}. Every event has all fields.
 *
 * @param kind leader, member, store, operator, regions, connection or summary
 * @param subject the member name, store id or region id, depending on the kind; may be empty
 */
record Event(Instant at, String kind, String subject, String text) implements TableView, NamedView {
    static Event of(String kind, String subject, String text) {
        return new Event(Instant.now(), kind, subject, text);
    }

    /** Returns the event for PD's description of an operator. */
    static Event ofOperator(String description, String what) {
        OperatorText operator = OperatorText.of(description);
        return of("operator", operator.region(), operator.sentence(what));
    }

    /** Returns whether a filter selects this event. No filter hides a lost connection. */
    boolean matches(EventFilter filter) {
        return kind.equals("connection")
                || (filter.includesKind(kind)
                        && filter.matchesIds(
                                kind.equals("store") ? List.of(subject) : List.of(),
                                kind.equals("operator") ? List.of(subject) : List.of()));
    }

    @Override
    public Event withNames(TableNames names) {
        return new Event(at, kind, subject, names.textWithRegions(text));
    }

    @Override
    public String raw() {
        return at.truncatedTo(ChronoUnit.SECONDS) + " " + text + "\n";
    }

    @Override
    public Object tree() {
        JsonNumber id = subject.matches("\\d+") ? new JsonNumber(subject) : null;
        boolean member = (kind.equals("member") || kind.equals("leader")) && !subject.isEmpty();
        return Json.tree(
                new EventRecord(
                        at.truncatedTo(ChronoUnit.MILLIS),
                        text,
                        kind,
                        kind.equals("operator") ? id : null,
                        kind.equals("store") ? id : null,
                        member ? subject : null,
                        null));
    }

    @Override
    public Table table() {
        LocalTime time =
                LocalTime.ofInstant(at, ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS);
        return Table.ofRow(DateTimeFormatter.ISO_LOCAL_TIME.format(time), text);
    }

    @Override
    public String render(Screen screen, Colors paint) {
        return table().wrapped(screen.columns(), paint);
    }
}
