package org.pdtoolkit.ctl.model;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.text.Words;

/**
 * What the PD leader knows about the regions' heartbeats and repairs.
 *
 * @param guessed whether the server does not say. Then no repair is listed, and {@code unreported}
 *     is inferred from the sizes of the first regions
 * @param holes whether some keys have no region
 * @param complete false if more regions may need repair than are listed
 */
public record RegionRepairs(
        boolean guessed,
        long unreported,
        boolean holes,
        boolean complete,
        Map<State, List<Long>> regions) {
    /** The note for a verdict that rests on a guess. */
    public static final String GUESSED =
            "this server does not say which regions have reported or await repair, so"
                    + " pdctl inferred that from its lists";

    /** What PD does about a region that needs repair, the worst first. */
    public enum State {
        BLOCKED,
        WAITING,
        QUEUED,
        RUNNING,
        DEFERRED
    }

    /**
     * Asks the server.
     *
     * @param examine {@code none}, {@code unhealthy}, or {@code all} to include splits and moves to
     *     better locations
     */
    public static RegionRepairs read(PdClient client, String examine) {
        RegionApi.Repairs json;
        try {
            json = client.get("check the repairs", RegionApi.REPAIRS.query("examine=" + examine));
        } catch (CtlException e) {
            if (!e.isMissingRoute() && !e.is(Reason.NOT_IN_BUNDLE)) {
                throw e;
            }
            String first =
                    client.call("get the regions", RegionApi.SCAN.query("key=&limit=256")).body();
            long unreported =
                    RegionScan.list(first).stream()
                            .filter(one -> !RegionScan.isReported(one))
                            .count();
            return new RegionRepairs(true, unreported, false, false, Map.of());
        }
        Map<State, List<Long>> regions =
                new EnumMap<>(
                        Map.of(
                                State.BLOCKED,
                                json.blocked(),
                                State.WAITING,
                                json.waiting(),
                                State.QUEUED,
                                json.queued(),
                                State.RUNNING,
                                json.running(),
                                State.DEFERRED,
                                json.deferred()));
        regions.values().removeIf(List::isEmpty);
        return new RegionRepairs(false, json.unreported(), json.holes(), json.complete(), regions);
    }

    public List<Long> in(State state) {
        return regions.getOrDefault(state, List.of());
    }

    /** Returns the regions that need repair, the worst first. */
    public List<Long> all() {
        return regions.values().stream().flatMap(List::stream).toList();
    }

    /** Like {@link #all}, without the regions in some states. */
    public List<Long> except(State... states) {
        return regions.entrySet().stream()
                .filter(entry -> !List.of(states).contains(entry.getKey()))
                .flatMap(entry -> entry.getValue().stream())
                .toList();
    }

    /** Describes the regions that have not reported. */
    public String unreportedText() {
        return "the PD leader has no heartbeat yet of "
                + (guessed ? "some regions" : Words.count(unreported, "region"));
    }
}
