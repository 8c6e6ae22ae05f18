package org.pdtoolkit.ctl.timeline;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.Discovery;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.timeline.TimelineEvent.KeyRange;
import org.pdtoolkit.schedule.region.Region;

/**
 * The events of a region or a key, across splits and merges.
 *
 * <p>At any time a key belongs to one region. The events whose ranges overlap a region's latest
 * range are therefore those of the region, of the regions that held its keys before, and of those
 * that hold them now. No chain of ids is followed, so a missing split does not hide earlier events.
 *
 * @param keys the key, or the region's latest known range; {@code null} if none is known
 * @param presence whether the region exists now; {@link Presence#UNKNOWN} for a key
 */
public record RegionHistory(Timeline.Result result, KeyRange keys, Presence presence) {
    /** Whether the PD leader knows a region. */
    public enum Presence {
        EXISTS,
        GONE,
        UNKNOWN
    }

    /** Reads the history of a key, which is in upper-case hex. */
    public static RegionHistory ofKey(
            Connection connection, String key, TimeRange period, int limit) {
        KeyRange keys = KeyRange.ofKey(key);
        Timeline.Result result = Timeline.open(connection).read(byKeys(period, keys), limit);
        return new RegionHistory(result, keys, Presence.UNKNOWN);
    }

    /** Reads the history of a region, which may no longer exist. */
    public static RegionHistory ofRegion(
            Connection connection, String id, TimeRange period, int limit) {
        Timeline timeline = Timeline.open(connection);
        Region region = null;
        Presence presence = Presence.UNKNOWN;
        try {
            if (timeline.members().hasQuorum()) {
                region = RegionScan.byId(new PdClient(Discovery.quick(connection)), id);
                presence = region == null ? Presence.GONE : Presence.EXISTS;
            }
        } catch (CtlException e) {
            Cancellation.check();
            presence = e.exit() == ExitCode.NOT_FOUND ? Presence.GONE : presence;
        }
        Timeline.Result own = timeline.read(byId(period, id), limit);
        KeyRange keys =
                region != null
                        ? new KeyRange(
                                id,
                                RegionScan.hex(region.startKey()),
                                RegionScan.hex(region.endKey()))
                        : latestRange(own.events(), id);
        if (keys == null) {
            // The region may have been created or merged outside of the period.
            TimeRange always = new TimeRange(Instant.EPOCH, Timeline.OPEN_END);
            keys = latestRange(timeline.read(byId(always, id), limit).events(), id);
        }
        if (keys == null) {
            return new RegionHistory(own, null, presence);
        }
        Timeline.Result related = timeline.read(byKeys(period, keys), limit);
        Set<TimelineEvent> events = new LinkedHashSet<>(own.events());
        events.addAll(related.events());
        Set<Gap> gaps = new LinkedHashSet<>(own.gaps());
        related.gaps().stream()
                .filter(gap -> own.gaps().stream().noneMatch(g -> g.reason().equals(gap.reason())))
                .forEach(gaps::add);
        Timeline.Result both =
                new Timeline.Result(
                        new ArrayList<>(events),
                        List.copyOf(gaps),
                        own.truncated() || related.truncated(),
                        own.notes(),
                        own.supported());
        return new RegionHistory(Timeline.newest(both, limit), keys, presence);
    }

    private static EventFilter byId(TimeRange period, String id) {
        return new EventFilter(period, List.of(), List.of(), List.of(id), null);
    }

    private static EventFilter byKeys(TimeRange period, KeyRange keys) {
        return new EventFilter(period, List.of(), List.of(), List.of(), keys);
    }

    private static KeyRange latestRange(List<TimelineEvent> events, String id) {
        KeyRange latest = null;
        for (TimelineEvent event : events) {
            List<KeyRange> own =
                    event.ranges().stream().filter(r -> r.region().equals(id)).toList();
            if (!own.isEmpty()) {
                // A merge lists the resulting range first, and a split lists it last.
                latest = own.get(event.kind().equals("split") ? own.size() - 1 : 0);
            }
        }
        return latest;
    }
}
