package org.pdtoolkit.ctl.timeline;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RaftApi.Election;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.ElectionText;

/** Turns an entry of {@code member history} into an event. */
final class ElectionEvents {

    private record Details(
            long term,
            String previousLeader,
            String cause,
            long leaderlessMs,
            long detectionMs,
            List<RaftApi.VoteRound> rounds) {}

    private ElectionEvents() {}

    static TimelineEvent of(Election election) {
        Map<String, Object> fields =
                Json.fields(
                        Json.tree(
                                new Details(
                                        election.term(),
                                        election.previousLeader(),
                                        election.cause(),
                                        election.leaderlessMs(),
                                        election.detectionMs(),
                                        election.rounds())));
        String text = election.leader() + " is now the PD leader (" + ElectionText.cause(election);
        if (!election.previousLeader().isEmpty()) {
            text += "; the election took " + election.totalMillis() + " ms";
        }
        if (!ElectionText.voters(election).isEmpty()) {
            text += "; elected by " + String.join(", ", ElectionText.voters(election));
        }
        return TimelineEvent.of(election.time(), "leader", text + ")", election.leader(), fields);
    }
}
