package org.pdtoolkit.cluster.events;

import java.util.List;
import java.util.Map;
import org.apache.logging.log4j.Level;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.replication.DrStatus;
import org.pdtoolkit.schedule.replication.SiteReplication;

/** Records each change of the dr-auto-sync state, which decides what a region's quorum is. */
final class ReplicationEvents {
    private static final String MAJORITY = "majority";

    private final Cluster cluster;
    private final EventSink sink;

    /** The last state; null before the first check of this term. */
    private String state;

    private DrStatus status;

    ReplicationEvents(Cluster cluster, EventSink sink) {
        this.cluster = cluster;
        this.sink = sink;
    }

    void check() {
        SiteReplication mode = cluster.replication();
        DrStatus next = mode.status();
        if (state == null) {
            state = mode.enabled() && next.id() != 0 ? next.state().text() : MAJORITY;
        } else if (!mode.enabled() && !state.equals(MAJORITY)) {
            record(MAJORITY, "dr-auto-sync is turned off: commits need only a majority");
        } else if (mode.enabled()
                && next.id() != status.id()
                && (!next.state().text().equals(state) || next.connected() != status.connected())) {
            record(
                    next.state().text(),
                    mode.summary() + (next.connected() ? " (for a maintenance or repair)" : ""));
        }
        status = next;
    }

    private void record(String next, String text) {
        Map<String, String> fields = Map.of("change", "dr-state", "from", state, "to", next);
        sink.record(
                cluster.replication().degraded() ? Level.WARN : Level.INFO,
                "replication state",
                new HistoryEvent(
                        sink.unixMillis(),
                        EventKind.QUORUM,
                        text,
                        List.of(),
                        List.of(),
                        List.of(),
                        fields,
                        0));
        state = next;
    }
}
