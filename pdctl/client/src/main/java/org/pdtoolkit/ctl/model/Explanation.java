package org.pdtoolkit.ctl.model;

import java.util.List;
import java.util.Set;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.SchedulingApi.Finding;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;

/** A response of pd-node's explain endpoints. It is empty for an original PD, which lacks them. */
public record Explanation(List<Finding> findings) {

    /**
     * Reads an explanation. It is empty if the server does not know the endpoint or the id.
     *
     * @param kind {@code store} or {@code region}
     */
    public static Explanation read(PdClient client, String kind, String id) {
        try {
            return new Explanation(client.get("get an explanation", route(kind, id)));
        } catch (CtlException e) {
            if (e.exit() == ExitCode.NOT_FOUND || e.isMissingRoute()) {
                return new Explanation(List.of());
            }
            throw e;
        }
    }

    /** Returns the route that explains a {@code store} or a {@code region}. */
    public static Route<List<Finding>> route(String kind, String id) {
        return (kind.equals("store") ? SchedulingApi.EXPLAIN_STORE : SchedulingApi.EXPLAIN_REGION)
                .at(id);
    }

    public List<Finding> blocking() {
        return findings.stream().filter(Finding::blocks).toList();
    }

    public List<Finding> withCause(String... causes) {
        Set<String> wanted = Set.of(causes);
        return findings.stream().filter(finding -> wanted.contains(finding.cause())).toList();
    }
}
