package org.pdtoolkit.ctl.bundle;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.api.HistoryApi.EventPage;
import org.pdtoolkit.ctl.client.Json;

/**
 * Narrows a recorded page of a member's events, newest first, to the requested period. A query for
 * recent events then reads few pages, and a history that was collected only in part ends in a gap.
 */
final class EventPages {
    private static final String PATH = HistoryApi.EVENTS.query("order=desc").path();

    private EventPages() {}

    static boolean isPage(Recording recording) {
        return recording.ok() && recording.key().path().startsWith(PATH);
    }

    static Reply reply(Recordings recordings, Recording recording, Query query) {
        EventPage page = HistoryApi.EVENTS.read(recordings.text(recording));
        long since = query.number("since", 0);
        long until = query.number("until", Long.MAX_VALUE);
        long oldest = page.events().isEmpty() ? until : page.events().getLast().time();
        String next = oldest < since ? "" : page.next();
        List<HistoryApi.Gap> gaps = new ArrayList<>(page.gaps());
        if (!next.isEmpty() && !hasPage(recordings, recording, next)) {
            gaps.add(
                    new HistoryApi.Gap(
                            since, oldest, "", "the bundle has only its newer events", 0));
            next = "";
        }
        List<HistoryApi.Event> events =
                page.events().stream().filter(e -> e.time() >= since && e.time() <= until).toList();
        return Reply.of(
                200,
                Json.compact(
                        new EventPage(
                                page.member(), page.now(), events, next, page.periods(), gaps)));
    }

    private static boolean hasPage(Recordings recordings, Recording previous, String cursor) {
        String path = PATH + "&after=" + URLEncoder.encode(cursor, StandardCharsets.UTF_8);
        Recording page = recordings.find(new RequestKey(previous.key().member(), path, ""));
        return page != null && page.ok();
    }
}
