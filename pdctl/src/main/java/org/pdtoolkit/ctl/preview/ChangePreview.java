package org.pdtoolkit.ctl.preview;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.DryRunApi.Regions;
import org.pdtoolkit.api.DryRunApi.Report;
import org.pdtoolkit.api.DryRunApi.Validation;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.tidb.TableNames;
import org.pdtoolkit.schedule.forecast.AffectedRegions;
import org.pdtoolkit.schedule.forecast.Outcome;

/**
 * The predicted effect of a command's write requests: the server's dry run, and a forecast of the
 * scheduling that follows. pdctl computes the forecast itself if the server has none.
 */
public final class ChangePreview {
    /** The server matches every region against its rules, which takes seconds for a million. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    public static final String NOT_VALIDATED =
            "whether the server accepts the request; this server cannot validate it without"
                    + " applying it";

    /** Each line of a script repeats the earlier requests, so their number is bounded. */
    private static final int EARLIER_MAX = 200;

    private final List<Effect> changes = new ArrayList<>();
    private final List<String> unchecked = new ArrayList<>();
    private final List<String> tables = new ArrayList<>();
    private boolean validated;

    /** The regions, the warnings and the forecast. */
    private Report outcome = reportOf(Outcome.NONE);

    private int earlierCount;

    private ChangePreview() {}

    /** Returns the preview of a request that no server can validate. */
    public static ChangePreview unvalidated() {
        ChangePreview preview = new ChangePreview();
        preview.unchecked.add(NOT_VALIDATED);
        return preview;
    }

    /** Returns a preview that only says why there is none. */
    public static ChangePreview failed(CtlException cause) {
        ChangePreview preview = new ChangePreview();
        preview.addFailure(cause);
        return preview;
    }

    private void addFailure(CtlException cause) {
        unchecked.add("whether the change can finish: " + cause.getMessage());
    }

    /**
     * Returns the preview of requests that would be sent in this order.
     *
     * @param assumed the earlier requests of a script that runs with {@code --dry-run}; the writes
     *     are checked as if those had been applied, and are added to them
     * @param predicted supplies the changes if the server cannot validate the requests
     * @throws CtlException as a request would, if the server would reject it
     */
    public static ChangePreview of(
            PdClient client,
            Consumer<String> progress,
            List<Request> assumed,
            List<Request> writes,
            Supplier<List<Effect>> predicted) {
        boolean related = writes.stream().allMatch(PlacementRequests::affectsForecast);

        boolean tooMany = related && assumed.size() > EARLIER_MAX;
        List<Request> earlier = related && !tooMany ? List.copyOf(assumed) : List.of();

        Validation report = client.validate(earlier, writes);
        ChangePreview preview = report == null ? unvalidated() : new ChangePreview();
        preview.earlierCount = earlier.size();
        if (tooMany) {
            preview.unchecked.add(
                    "the effect of the script's earlier changes, which are more than "
                            + EARLIER_MAX);
        }
        boolean complete = report != null && report.complete();
        if (report == null) {
            preview.changes.addAll(predicted.get());
        } else {
            // A server without forecasts has validated only the last request.
            for (Request write : writes.subList(0, complete ? 0 : writes.size() - 1)) {
                preview.addChanges(client.validate(write));
            }
            preview.addChanges(report);
            if (!complete && earlier.size() + writes.size() > 1) {
                preview.unchecked.add(
                        "whether the server accepts the requests together; it validates each"
                                + " against the current state");
            }
            preview.validated = true;
            preview.outcome = report.report();
        }
        if (!complete && isSlow(writes)) {
            preview.forecastLocally(progress, client, earlier, writes);
        }
        preview.unchecked.addAll(preview.outcome.unchecked());
        if (related && !(preview.validated && preview.changes.isEmpty())) {
            assumed.addAll(writes);
        }
        return preview;
    }

    /** Returns whether the preview checks every region, and so needs {@link #TIMEOUT}. */
    public static boolean isSlow(List<Request> writes) {
        return writes.stream().anyMatch(w -> PlacementRequests.movesPeers(w) || recovers(w));
    }

    private static boolean recovers(Request request) {
        return request.is(AdminApi.REMOVE_FAILED_STORES);
    }

    private static Report reportOf(Outcome outcome) {
        return Report.of(200, "", List.of(), outcome);
    }

    private void addChanges(Validation validation) {
        if (validation != null) {
            validation
                    .report()
                    .changes()
                    .forEach(one -> changes.add(new Effect(one.name(), one.before(), one.after())));
        }
    }

    private void forecastLocally(
            Consumer<String> progress,
            PdClient client,
            List<Request> earlier,
            List<Request> writes) {
        try {
            LocalForecast local = new LocalForecast(client, progress);
            Request first = writes.get(0);
            List<Request> relevant =
                    writes.stream().filter(PlacementRequests::affectsForecast).toList();
            outcome =
                    reportOf(
                            recovers(first)
                                    ? local.ofRecovery(first)
                                    : local.of(earlier, relevant));
        } catch (LocalForecast.Rejected e) {
            throw e.error;
        } catch (CtlException e) {
            Cancellation.check();
            addFailure(e);
        }
    }

    /** Adds the tables that an unsafe recovery would affect to {@link #lines}. */
    public void nameTables(PdClient client, Request write, TableNames names) {
        for (Regions regions : recovers(write) ? outcome.regions() : List.<Regions>of()) {
            boolean lost = regions.action().equals("lose-data");
            AffectedRegions.Action action =
                    lost ? AffectedRegions.Action.LOSE_DATA : AffectedRegions.Action.RECOVER;
            try {
                String list =
                        names.tablesIn(() ->
                                new LocalForecast(client, note -> {})
                                        .recoveredRegions(write, action));
                if (!list.isEmpty()) {
                    tables.add(
                            (lost
                                            ? "tables that lose data: "
                                            : "tables that may lose recent writes: ")
                                    + SafeText.oneLine(list));
                }
            } catch (CtlException | LocalForecast.Rejected e) {
                Cancellation.check();
                unchecked.add("the affected tables: " + e.getMessage());
            }
        }
    }

    /** Returns whether the server has run its validation of the requests. */
    public boolean validated() {
        return validated;
    }

    public List<Effect> changes() {
        return changes;
    }

    /** Returns what could not be checked. */
    public List<String> unchecked() {
        return unchecked;
    }

    /** Returns whether the forecast has found that the change cannot finish. */
    public boolean blocked() {
        return outcome.forecast() != null && outcome.forecast().verdict().equals("blocked");
    }

    /** Returns the forecast and its warnings as lines of text; empty if no region is affected. */
    public List<String> lines() {
        List<String> lines = ForecastText.lines(outcome, earlierCount);
        lines.addAll(tables);
        return lines;
    }

    /** Returns the regions, the warnings and the forecast. */
    public Report outcome() {
        return outcome;
    }
}
