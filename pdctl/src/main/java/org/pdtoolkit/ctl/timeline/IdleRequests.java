package org.pdtoolkit.ctl.timeline;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.pdtoolkit.ctl.client.Json;

/** Recognizes the audited requests that changed nothing, which the timeline leaves out. */
final class IdleRequests {
    /** Requests that store nothing, or whose records list every change. */
    private static final Pattern EXACT =
            Pattern.compile(
                    "POST regions/accelerate-schedule.*"
                            + "|\\w+ config/(rule|placement-rule|region-label).*");

    /**
     * Requests whose effect may be invisible, such as a later expiry. BR renews them constantly.
     */
    private static final Pattern RENEWABLE =
            Pattern.compile("POST (config|schedulers/|checker/|stores?/(\\d+/)?(limit|label)).*");

    private static final Duration RENEWAL_MAX = Duration.ofMinutes(10);

    private record Sent(String caller, String body, Instant time) {}

    private final Map<String, Sent> lastByRequest = new HashMap<>();

    /**
     * Returns whether a request had no effect, or only renewed its predecessor. Call oldest first.
     */
    boolean isIdle(Object record, Instant time) {
        if (!AuditEvents.result(record).equals("ok") || !AuditEvents.intact(record)) {
            return false;
        }
        String request = AuditEvents.request(record);
        Sent sent = new Sent(AuditEvents.who(record), Json.text(record, "body"), time);
        Sent last = lastByRequest.put(request, sent);
        if (!Json.list(record, "changes").isEmpty()
                || !(Json.text(record, "note") + Json.text(record, "summary")).isEmpty()) {
            return false;
        }
        return EXACT.matcher(request).matches()
                || (RENEWABLE.matcher(request).matches()
                        && last != null
                        && last.caller().equals(sent.caller())
                        && last.body().equals(sent.body())
                        && time.isBefore(last.time().plus(RENEWAL_MAX)));
    }
}
