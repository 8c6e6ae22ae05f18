package org.pdtoolkit.ctl.preview;

import static org.pdtoolkit.ctl.client.PdClient.API;

import java.util.regex.Pattern;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.client.Request;

/** Recognizes the write requests that a forecast takes into account. */
public final class PlacementRequests {

    private static final Pattern PLACEMENT =
            Pattern.compile(
                    API
                            + "(store/\\d+(/state|/label)?|config/(replicate|rule|rules/batch"
                            + "|replication-mode|rule_group|placement-rule(/[^/?]+)?))(\\?.*)?");

    private static final Pattern SPEED =
            Pattern.compile(API + "(store/\\d+/limit|stores/limit|config|config/schedule)");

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
        return PLACEMENT.matcher(request.path()).matches()
                || (request.path().equals(ApiCommands.CONFIG)
                        && request.body() != null
                        && REPLICATION_SETTING.matcher(request.body()).find());
    }

    /** Returns whether the request can change the forecast of a later request. */
    public static boolean affectsForecast(Request request) {
        return movesPeers(request) || SPEED.matcher(request.path()).matches();
    }
}
