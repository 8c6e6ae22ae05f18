package org.pdtoolkit.ctl.preview;

import java.util.List;
import java.util.regex.Pattern;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.client.Request;

/** Recognizes the write requests that a forecast takes into account. */
public final class PlacementRequests {

    private static final List<Route<?>> PLACEMENT =
            List.of(
                    StoreApi.DELETE,
                    StoreApi.SET_STATE,
                    StoreApi.SET_LABELS,
                    ConfigApi.SET_REPLICATION,
                    ConfigApi.SET_REPLICATION_MODE,
                    RuleApi.SET_RULE,
                    RuleApi.BATCH,
                    RuleApi.SET_GROUP,
                    RuleApi.SET_BUNDLES,
                    RuleApi.SET_BUNDLE);

    private static final List<Route<?>> SPEED =
            List.of(StoreApi.SET_LIMIT, StoreApi.SET_LIMITS, ConfigApi.SET, ConfigApi.SET_SCHEDULE);

    private static final Pattern REPLICATION_SETTING =
            Pattern.compile(
                    "\"(replication\\.)?(max-replicas|location-labels|isolation-level"
                            + "|enable-placement-rules)\"");

    private PlacementRequests() {}

    /**
     * Returns whether the request can make the checkers place peers differently, or changes the
     * sites.
     */
    public static boolean movesPeers(Request request) {
        return PLACEMENT.stream().anyMatch(route -> route.matches(request.path()))
                || (request.path().equals(ConfigApi.SET.path())
                        && request.body() != null
                        && REPLICATION_SETTING.matcher(request.body()).find());
    }

    /** Returns whether the request can change the forecast of a later request. */
    public static boolean affectsForecast(Request request) {
        // The only parameter of these routes makes a value temporary.
        return movesPeers(request)
                || (!request.path().contains("?") && SPEED.stream().anyMatch(request::is));
    }
}
