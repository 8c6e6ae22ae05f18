package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

/** The preview of a write, which pd-node validates without applying it. */
public final class DryRunApi {
    public static final Route<Object> DRY_RUN = Route.of("GET", V1 + "dry-run");

    private DryRunApi() {}
}
