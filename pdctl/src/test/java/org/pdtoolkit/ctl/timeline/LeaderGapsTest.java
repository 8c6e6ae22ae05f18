package org.pdtoolkit.ctl.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.api.RaftApi.Election;
import org.pdtoolkit.ctl.Abbreviated;
import org.pdtoolkit.ctl.model.MemberRead;
import org.pdtoolkit.ctl.text.TimeRange;

/** Tests what a gap of a minute in the leader's record is attributed to. */
class LeaderGapsTest {
    private static Election election(long millis, long detectionMillis) {
        return Abbreviated.read(
                Election.class,
                "{\"time\":\"%s\",\"leader\":\"pd1\",\"detection_ms\":%d}"
                        .formatted(Instant.ofEpochMilli(millis), detectionMillis));
    }

    @ParameterizedTest
    @CsvSource({
        ", no election took place",
        "59500, there was no PD leader",
        "0, there was no PD leader",
        "800, the election was shorter"
    })
    void onlyAnElectionOfThatLengthMeansNoLeader(Long detectionMillis, String reason) {
        HistoryApi.Covered periods =
                new HistoryApi.EventPage(
                        "pd1",
                        200_000,
                        List.of(),
                        "",
                        List.of(
                                new HistoryApi.Period(1_000, 9_999),
                                new HistoryApi.Period(70_000, 99_999)),
                        List.of());
        List<Election> elections = new ArrayList<>(List.of(election(1_000, 0)));
        if (detectionMillis != null) {
            elections.add(election(70_010, detectionMillis));
        }

        List<Gap> gaps =
                new GapFinder(List.of(new MemberRead<>("pd1", periods, null)), elections)
                        .find(TimeRange.ofMillis(1_000, 90_000));

        assertEquals(1, gaps.size(), gaps.toString());
        assertTrue(gaps.get(0).reason().startsWith(reason), gaps.toString());
    }

    @Test
    void onlyRoutineOperatorsAreFolded() {
        List<TimelineEvent> events = new ArrayList<>();
        for (String state : List.of("started", "finished", "finished", "timeout", "admin")) {
            Map<String, Object> fields =
                    state.equals("admin")
                            ? Map.of("status", "finished", "kinds", "admin,leader")
                            : Map.of("status", state, "kinds", "leader");
            events.add(TimelineEvent.of(Instant.EPOCH, "operator", state, "", fields));
        }

        assertEquals(
                List.of(
                        "3 events of routine operators until 1970-01-01 00:00:00; --all lists them",
                        "timeout",
                        "admin"),
                RoutineOperators.fold(events, ZoneOffset.UTC).stream()
                        .map(TimelineEvent::text)
                        .toList());
    }
}
