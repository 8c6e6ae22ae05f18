package org.pdtoolkit.ctl.model;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.schedule.query.CountFilter;
import org.pdtoolkit.schedule.query.RegionFilter;
import org.pdtoolkit.schedule.query.RegionMeasure;
import org.pdtoolkit.schedule.region.KeySpan;

/** Lets pd-node filter and rank its regions, so that only the result is downloaded. */
public final class RegionQueries {
    /**
     * One response.
     *
     * @param matched the regions that passed the filter; more than those listed only in a ranking
     * @param unreported the examined regions of which the leader has no heartbeat
     */
    public record Page(List<RegionLists.Listed> regions, long matched, long unreported) {}

    private final RegionLists lists;
    private final String filters;

    public RegionQueries(RegionLists lists, RegionFilter filter, boolean reportsAreDue) {
        this.lists = lists;
        filters =
                ids("store", filter.stores())
                        + ids("not_store", filter.notStores())
                        + ids("leader", filter.leaders())
                        + list("check", filter.checks())
                        + count("peers", filter.peers())
                        + count("voters", filter.voters())
                        + (filter.minBytes() == 0 ? "" : "&min_bytes=" + filter.minBytes())
                        + (filter.maxBytes() == Long.MAX_VALUE
                                ? ""
                                : "&max_bytes=" + filter.maxBytes())
                        + (reportsAreDue ? "&reports_due" : "");
    }

    private static String count(String name, CountFilter filter) {
        return filter.equals(CountFilter.ANY)
                ? ""
                : "&" + name + "=" + URLEncoder.encode(filter.text(), StandardCharsets.UTF_8);
    }

    private static String ids(String name, Set<Long> ids) {
        return list(name, ids.stream().map(Long::toUnsignedString).toList());
    }

    private static String list(String name, Collection<String> values) {
        return values.isEmpty() ? "" : "&" + name + "=" + String.join(",", values);
    }

    /**
     * Returns the first regions of a span, or empty if the server or the bundle has no such route.
     *
     * @param order {@code null} for key order
     * @param limit at most {@link RegionScan#PAGE_REGIONS}
     */
    public Optional<Page> read(KeySpan span, RegionMeasure order, int limit) {
        String query =
                "limit="
                        + limit
                        + (order == null ? "" : "&sort=" + order.word())
                        + "&start_key="
                        + RegionScan.escaped(span.start())
                        + "&end_key="
                        + RegionScan.escaped(span.end())
                        + filters;
        Page[] page = new Page[1];
        try {
            lists.body(
                    RegionApi.QUERY.query(query),
                    body -> {
                        List<RegionLists.Listed> regions = new ArrayList<>();
                        RegionApi.Regions counts =
                                RegionLists.select(body, any -> true, regions::add);
                        if (counts.matched() == null || counts.unreported() == null) {
                            throw InvalidJsonException.missing(
                                    counts.matched() == null ? "matched" : "unreported");
                        }
                        page[0] = new Page(regions, counts.matched(), counts.unreported());
                    });
        } catch (CtlException e) {
            if (!e.isMissingRoute() && !e.is(Reason.NOT_IN_BUNDLE)) {
                throw e;
            }
            return Optional.empty();
        }
        return Optional.of(page[0]);
    }
}
