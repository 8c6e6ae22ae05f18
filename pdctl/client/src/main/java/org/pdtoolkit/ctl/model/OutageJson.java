package org.pdtoolkit.ctl.model;

import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.schedule.outage.FaultTolerance;
import org.pdtoolkit.schedule.outage.OutageVerdict;

/** Parses pd-node's verdicts and fault tolerance. */
public final class OutageJson {
    private OutageJson() {}

    /** Parses the form that {@link OutageVerdict#json} returns. */
    public static OutageVerdict verdict(Object json) {
        if (!(Json.field(json, "problems") instanceof List<?> problems)) {
            throw new CtlException(
                    ExitCode.FAILED,
                    "the server's response has no verdict: " + Json.compact(json),
                    "check that this is a PD client URL");
        }
        return new OutageVerdict(
                ids(json, "store_ids"),
                JsonNumbers.unsigned(json, "regions"),
                JsonNumbers.unsigned(json, "affected_regions"),
                problems.stream().map(OutageJson::problem).toList(),
                ids(json, "unconfirmed_store_ids"),
                Json.text(json, "dr_state"),
                Boolean.TRUE.equals(Json.field(json, "needs_async")),
                Json.list(json, "warnings").stream().map(String::valueOf).toList());
    }

    private static OutageVerdict.Problem problem(Object json) {
        return new OutageVerdict.Problem(
                Json.text(json, "cause"),
                Json.text(json, "message"),
                JsonNumbers.unsigned(json, "count"),
                ids(json, "store_ids"),
                Json.list(json, "examples").stream().map(OutageJson::example).toList());
    }

    private static OutageVerdict.Example example(Object json) {
        return new OutageVerdict.Example(
                JsonNumbers.unsigned(json, "region_id"), Json.text(json, "detail"));
    }

    /** Parses the form that {@link FaultTolerance#json} returns. */
    static FaultTolerance tolerance(Object json) {
        return new FaultTolerance(
                JsonNumbers.unsigned(json, "regions"),
                JsonNumbers.unsigned(json, "unavailable_regions"),
                JsonNumbers.unsigned(json, "unreported_regions"),
                JsonNumbers.unsigned(json, "holes"),
                Json.list(json, "levels").stream().map(OutageJson::level).toList());
    }

    private static FaultTolerance.Level level(Object json) {
        return new FaultTolerance.Level(
                Json.text(json, "name"),
                JsonNumbers.unsigned(json, "domains"),
                (int) JsonNumbers.unsigned(json, "survives"),
                Json.list(json, "risks").stream().map(OutageJson::risk).toList(),
                ids(json, "unlabeled_store_ids"));
    }

    private static FaultTolerance.Risk risk(Object json) {
        return new FaultTolerance.Risk(
                Json.text(json, "domain"),
                JsonNumbers.unsigned(json, "regions"),
                JsonNumbers.unsigned(json, "misplaced_regions"));
    }

    private static List<Long> ids(Object json, String name) {
        return Json.list(json, name).stream()
                .map(id -> Long.parseUnsignedLong(id.toString()))
                .toList();
    }
}
