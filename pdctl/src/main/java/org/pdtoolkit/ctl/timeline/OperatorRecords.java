package org.pdtoolkit.ctl.timeline;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.OperatorText;
import org.pdtoolkit.ctl.text.Times;

/**
 * Converts between operator events and PD's records of ended operators, which the leader keeps in
 * memory for ten minutes.
 */
public final class OperatorRecords {

    /** Matches the stores in "transfer leader: store 1 to 2" and "mv peer: store [1 3] to [4]". */
    private static final Pattern STORES =
            Pattern.compile(": store \\[?([\\d ]*\\d)]?(?: to \\[?([\\d ]+))?");

    private OperatorRecords() {}

    /** Returns the leader's records as events, for a server without a history. */
    static List<TimelineEvent> read(PdClient client) {
        try {
            return client
                    .get("get the finished operators", SchedulingApi.FINISHED_OPERATORS)
                    .stream()
                    .map(OperatorRecords::event)
                    .toList();
        } catch (CtlException e) {
            // PD fails if it has no records. The whole period is already reported as a gap.
            Cancellation.check();
            return List.of();
        }
    }

    static TimelineEvent event(String record) {
        OperatorText operator = OperatorText.of(record);
        return new TimelineEvent(
                Instant.ofEpochSecond(OperatorText.endSecond(record)),
                "operator",
                operator.sentence(OperatorText.outcome(record)),
                "",
                operator.region().isEmpty() ? List.of() : List.of(operator.region()),
                AuditEvents.ids(STORES, operator.description()),
                List.of(),
                Map.of(),
                0);
    }

    /** Returns whether an event is the end of one operator. */
    public static boolean isEnd(TimelineEvent event) {
        return !event.regions().isEmpty() && !event.details().durationMs().isEmpty();
    }

    /** Formats the end of an operator like PD's record, without the parts that events lack. */
    public static String record(TimelineEvent end) {
        String status = end.details().status();
        String description =
                end.text()
                        .replaceFirst("^regions? [\\d, and]+: ", "")
                        .replaceFirst("^(.*?}) [a-z ]+ after .*", "$1");
        String reason = end.details().reason();
        return "%s (kind:%s, region:%s(), status:%s%s)%s (finishAt:%s +0000 UTC, duration:%sms)"
                .formatted(
                        description,
                        end.details().kinds(),
                        end.regions().get(0),
                        status,
                        reason.isEmpty() ? "" : ", reason:" + reason,
                        status.equals("finished") || status.equals("timeout") ? " " + status : "",
                        Times.local(end.time(), ZoneOffset.UTC),
                        end.details().durationMs());
    }
}
