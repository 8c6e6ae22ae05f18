package org.pdtoolkit.ctl.timeline;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.ResourceApi;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.StoreApi;

/** Recognizes the audited requests that changed nothing, which the timeline leaves out. */
final class IdleRequests {

    private static final Duration RENEWAL_MAX = Duration.ofMinutes(10);

    private record Sent(String caller, String body, Instant time) {}

    private final Map<String, Sent> lastByRequest = new HashMap<>();

    /**
     * Returns whether a request had no effect, or only renewed its predecessor. Call oldest first.
     */
    boolean isIdle(AuditApi.Entry record, Instant time) {
        if (!AuditEvents.result(record).equals("ok") || !record.intact()) {
            return false;
        }

        Sent sent = new Sent(AuditEvents.who(record), record.body(), time);
        Sent last = lastByRequest.put(record.request(), sent);
        if (!record.changes().isEmpty() || !(record.note() + record.summary()).isEmpty()) {
            return false;
        }
        // These requests store nothing, or their records list every change.
        boolean exact =
                record.isUnder(
                        RegionApi.ACCELERATE,
                        RuleApi.SET_RULE,
                        RuleApi.SET_BUNDLES,
                        RuleApi.SET_LABEL_RULE);
        // These may have an invisible effect, such as a later expiry. BR renews them constantly.
        boolean renewable =
                (record.method().equals("POST")
                                && record.isUnder(
                                        ConfigApi.SET,
                                        ResourceApi.SET_CONTROLLER,
                                        ResourceApi.CREATE_GROUP,
                                        ResourceApi.SET_LIMIT))
                        || record.is(
                                SchedulingApi.PAUSE_SCHEDULER,
                                SchedulingApi.PAUSE_CHECKER,
                                StoreApi.SET_LIMIT,
                                StoreApi.SET_LIMITS,
                                StoreApi.SET_SCENES,
                                StoreApi.SET_LABELS);
        return exact
                || (renewable
                        && last != null
                        && last.caller().equals(sent.caller())
                        && last.body().equals(sent.body())
                        && time.isBefore(last.time().plus(RENEWAL_MAX)));
    }
}
