package org.pdtoolkit.cluster.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.pdtoolkit.bytes.Bytes;

/** A {@link History} without files or limits, for the simulation and for unit tests. */
public final class MemoryHistory implements History {
    private record Entry(HistoryStream stream, long timeMillis, Bytes payload) {}

    private final LongSupplier wallMillis;
    private final List<Entry> entries = new ArrayList<>();
    private final List<Coverage.Period> ended = new ArrayList<>();
    private boolean recording;
    private long recordingSince;

    public MemoryHistory(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    @Override
    public synchronized void append(HistoryStream stream, long timeMillis, Bytes payload) {
        entries.add(new Entry(stream, timeMillis, payload));
    }

    @Override
    public synchronized void setRecording(boolean on) {
        if (on && !recording) {
            recordingSince = wallMillis.getAsLong();
        } else if (!on && recording) {
            ended.add(new Coverage.Period(recordingSince, wallMillis.getAsLong()));
        }
        recording = on;
    }

    @Override
    public synchronized Coverage scan(
            HistoryStream stream, long since, long until, Visitor visitor) {
        for (int position = 0; position < entries.size(); position++) {
            Entry entry = entries.get(position);
            long time = entry.timeMillis();
            if (entry.stream() == stream && time >= since && time <= until) {
                visitor.visit(time, position, entry.payload().asByteBuffer());
            }
        }
        List<Coverage.Period> periods = new ArrayList<>(ended);
        if (recording) {
            periods.add(new Coverage.Period(recordingSince, wallMillis.getAsLong()));
        }
        periods.removeIf(period -> period.until() < since || period.since() > until);
        return new Coverage(periods, List.of());
    }

    /** Returns all events in append order. */
    public synchronized List<HistoryEvent> events() {
        return entries.stream()
                .filter(entry ->
                        entry.stream() == HistoryStream.EVENTS
                                || entry.stream() == HistoryStream.REGION_EVENTS)
                .map(entry -> EventCodec.decode(entry.timeMillis(), entry.payload().asByteBuffer()))
                .filter(Objects::nonNull)
                .toList();
    }
}
