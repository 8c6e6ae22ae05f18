package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

/** The events and the load that each member of pd-node has recorded. */
public final class HistoryApi {
    public static final Route<Object> EVENTS = Route.of("GET", V1 + "history/events");
    public static final Route<Object> HEAT = Route.of("GET", V1 + "history/heat");
    public static final Route<Object> HOT_REGIONS = Route.of("GET", V1 + "hotspot/regions/history");

    private HistoryApi() {}
}
