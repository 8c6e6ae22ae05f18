package org.pdtoolkit.ctl.model;

import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.schedule.outage.FaultTolerance;
import org.pdtoolkit.schedule.outage.OutageVerdict;

/** Parses pd-node's verdicts and fault tolerance. */
public final class OutageJson {
    private OutageJson() {}

    /** Parses the form that {@link OutageVerdict#json} returns. */
    public static OutageVerdict verdict(Object json) {
        return new OutageVerdict(
                Fields.ids(json, "store_ids"),
                Fields.unsigned(json, "regions"),
                Fields.unsigned(json, "affected_regions"),
                Fields.list(json, "problems").stream().map(OutageJson::problem).toList(),
                Fields.ids(json, "unconfirmed_store_ids"),
                Json.text(json, "dr_state"),
                Fields.flagOrFalse(json, "needs_async"),
                Fields.listOrEmpty(json, "warnings").stream().map(String::valueOf).toList());
    }

    private static OutageVerdict.Problem problem(Object json) {
        return new OutageVerdict.Problem(
                Fields.text(json, "cause"),
                Json.text(json, "message"),
                Fields.unsigned(json, "count"),
                Fields.ids(json, "store_ids"),
                Fields.listOrEmpty(json, "examples").stream().map(OutageJson::example).toList());
    }

    private static OutageVerdict.Example example(Object json) {
        return new OutageVerdict.Example(
                Fields.unsignedOrZero(json, "region_id"), Json.text(json, "detail"));
    }

    /** Parses the form that {@link FaultTolerance#json} returns. */
    static FaultTolerance tolerance(Object json) {
        return new FaultTolerance(
                Fields.unsigned(json, "regions"),
                Fields.unsigned(json, "unavailable_regions"),
                Fields.unsigned(json, "unreported_regions"),
                Fields.unsigned(json, "holes"),
                Fields.list(json, "levels").stream().map(OutageJson::level).toList());
    }

    private static FaultTolerance.Level level(Object json) {
        return new FaultTolerance.Level(
                Json.text(json, "name"),
                Fields.unsigned(json, "domains"),
                (int) Fields.unsigned(json, "survives"),
                Fields.list(json, "risks").stream().map(OutageJson::risk).toList(),
                Fields.ids(json, "unlabeled_store_ids"));
    }

    private static FaultTolerance.Risk risk(Object json) {
        return new FaultTolerance.Risk(
                Json.text(json, "domain"),
                Fields.unsigned(json, "regions"),
                Fields.unsigned(json, "misplaced_regions"));
    }
}
