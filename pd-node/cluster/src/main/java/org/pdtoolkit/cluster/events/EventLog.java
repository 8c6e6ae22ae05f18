package org.pdtoolkit.cluster.events;

import java.util.Locale;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.apache.logging.log4j.Marker;
import org.apache.logging.log4j.MarkerManager;
import org.apache.logging.log4j.util.Supplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.cluster.history.HistoryStream;
import org.pdtoolkit.wire.Redaction;

/**
 * Writes events to the log.
 *
 * <p>Thread-safe.
 */
public final class EventLog {
    /**
     * Marks the lines that a slow log drops first, to keep room for store and quorum events and for
     * summaries.
     */
    public static final Marker FREQUENT = MarkerManager.getMarker("FREQUENT_EVENT");

    private static final Logger LOG = LogManager.getLogger(EventLog.class);

    /** Receives the lines. The marker is {@link #FREQUENT} or null. */
    interface Output {
        void write(Level level, Marker marker, Supplier<String> line);
    }

    private final Output output;

    public EventLog() {
        this((level, marker, line) -> LOG.log(level, marker, line));
    }

    EventLog(Output output) {
        this.output = output;
    }

    void write(Level level, String title, HistoryEvent event) {
        boolean frequent =
                event.kind().stream() == HistoryStream.REGION_EVENTS && event.count() == 0;
        output.write(level, frequent ? FREQUENT : null, () -> line(title, event));
    }

    /** Formats an event. Each region gets a {@code region-id=}, which is what PD's users grep. */
    private static String line(String title, HistoryEvent event) {
        StringBuilder line = new StringBuilder(title).append(": ").append(event.text()).append(';');
        if (event.kind() == EventKind.SPLIT || event.kind() == EventKind.MERGE) {
            for (HistoryEvent.Range range : event.ranges()) {
                line.append(" region-id=").append(Long.toUnsignedString(range.regionId()));
                line.append(" start_key=").append(key(range.startKey()));
                line.append(" end_key=").append(key(range.endKey()));
            }
        } else {
            event.regionIds()
                    .forEach(id -> line.append(" region-id=").append(Long.toUnsignedString(id)));
        }
        event.storeIds().forEach(id -> line.append(" store-id=").append(Long.toUnsignedString(id)));
        event.fields()
                .forEach((name, value) ->
                        line.append(' ')
                                .append(name)
                                .append('=')
                                .append(value.contains(" ") ? "[" + value + "]" : value));
        return line.toString();
    }

    private static String key(Bytes key) {
        return Redaction.redact(key.toHex().toUpperCase(Locale.ROOT));
    }
}
