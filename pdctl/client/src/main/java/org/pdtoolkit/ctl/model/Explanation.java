package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;

/** A response of pd-node's explain endpoints. It is empty for an original PD, which lacks them. */
public record Explanation(List<Finding> findings) {
    public static final String PATH = "/pd/api/v1/explain/";

    /**
     * One line of an explanation.
     *
     * @param cause a stable word such as {@code halted}; empty for a plain remark
     * @param blocking whether the condition lasts until an administrator acts
     */
    public record Finding(
            String who,
            String reason,
            String store,
            String cause,
            boolean blocking,
            String nextStep) {
        public Finding reworded(String newReason, String newStep) {
            return new Finding(who, newReason, store, cause, blocking, newStep);
        }
    }

    public static Explanation parse(String body) {
        List<Finding> findings = new ArrayList<>();
        for (Object item : Fields.items(Json.parse(body))) {
            findings.add(
                    new Finding(
                            Json.text(item, "who"),
                            Json.text(item, "reason"),
                            Json.text(item, "store"),
                            Json.text(item, "cause"),
                            Fields.flagOrFalse(item, "blocking"),
                            Json.text(item, "next_step")));
        }
        return new Explanation(List.copyOf(findings));
    }

    /**
     * Reads an explanation. It is empty if the server does not know the endpoint or the id.
     *
     * @param kind {@code store} or {@code region}
     */
    public static Explanation read(PdClient client, String kind, String id) {
        try {
            return parse(client.get("get an explanation", PATH + kind + "/" + id).body());
        } catch (CtlException e) {
            if (e.exit() == ExitCode.NOT_FOUND || e.is(Reason.MISSING_ROUTE)) {
                return new Explanation(List.of());
            }
            throw e;
        }
    }

    public List<Finding> blocking() {
        return findings.stream().filter(Finding::blocking).toList();
    }

    public List<Finding> withCause(String... causes) {
        Set<String> wanted = Set.of(causes);
        return findings.stream().filter(finding -> wanted.contains(finding.cause())).toList();
    }
}
