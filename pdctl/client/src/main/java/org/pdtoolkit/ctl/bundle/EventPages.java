package org.pdtoolkit.ctl.bundle;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;

/**
 * Narrows a recorded page of a member's events, newest first, to the requested period. A query for
 * recent events then reads few pages, and a history that was collected only in part ends in a gap.
 */
final class EventPages {
    private static final String PATH = RequestKey.HISTORY + "events?order=desc";

    private EventPages() {}

    static boolean isPage(Recording recording) {
        return recording.ok() && recording.key().path().startsWith(PATH);
    }

    static Reply reply(Recordings recordings, Recording recording, Query query) {
        Object recorded = recordings.json(recording);
        Map<Object, Object> page =
                new LinkedHashMap<>(recorded instanceof Map<?, ?> fields ? fields : Map.of());
        long since = query.number("since", 0);
        long until = query.number("until", Long.MAX_VALUE);
        List<?> events = Json.list(page, "events");
        long oldest = events.isEmpty() ? until : time(events.getLast());
        String next = Json.text(page, "next");
        if (oldest < since) {
            page.put("next", "");
        } else if (!next.isEmpty() && !hasPage(recordings, recording, next)) {
            List<Object> gaps = new ArrayList<>(Json.list(page, "gaps"));
            gaps.add(
                    Map.of(
                            "since",
                            since,
                            "until",
                            oldest,
                            "cause",
                            "the bundle has only its newer events"));
            page.put("gaps", gaps);
            page.put("next", "");
        }
        page.put(
                "events",
                events.stream().filter(e -> time(e) >= since && time(e) <= until).toList());
        return Reply.of(200, Json.compact(page));
    }

    private static boolean hasPage(Recordings recordings, Recording previous, String cursor) {
        String path = PATH + "&after=" + URLEncoder.encode(cursor, StandardCharsets.UTF_8);
        Recording page = recordings.find(new RequestKey(previous.key().member(), path, ""));
        return page != null && page.ok();
    }

    private static long time(Object event) {
        return JsonNumbers.unsigned(event, "time");
    }
}
