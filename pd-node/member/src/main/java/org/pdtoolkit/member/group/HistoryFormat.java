package org.pdtoolkit.member.group;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.kv.group.History;

/** Formats a {@link History} for logs, errors and the output of tools. */
public final class HistoryFormat {
    private HistoryFormat() {}

    /** Returns the names and values of the JSON object for a history. */
    public static List<Map.Entry<String, String>> fields(History history) {
        return List.of(
                Map.entry("id", Long.toUnsignedString(history.id())),
                Map.entry("predecessor", Long.toUnsignedString(history.predecessor())),
                Map.entry("origin", history.origin().label()),
                Map.entry("started", Instant.ofEpochMilli(history.startedMillis()).toString()));
    }

    /** Returns a string such as "17 (restore from 12, 2026-01-02T03:04:05Z)". */
    public static String describe(History history) {
        String origin = history.origin().label();
        if (history.predecessor() != 0) {
            origin += " from " + Long.toUnsignedString(history.predecessor());
        }
        if (!history.hasBegun()) {
            return "not begun (" + origin + ")";
        }
        Instant started = Instant.ofEpochSecond(history.startedMillis() / 1_000);
        return Long.toUnsignedString(history.id()) + " (" + origin + ", " + started + ")";
    }
}
