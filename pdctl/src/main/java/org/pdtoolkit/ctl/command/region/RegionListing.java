package org.pdtoolkit.ctl.command.region;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.HealthNotes;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ListOptions;
import org.pdtoolkit.ctl.cli.TableOption;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.model.RegionLists;
import org.pdtoolkit.ctl.model.RegionQueries;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.model.RegionStates;
import org.pdtoolkit.ctl.preview.RuleCheck;
import org.pdtoolkit.ctl.render.Format;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.ctl.tidb.TableRanges;
import org.pdtoolkit.schedule.query.PlacementCheck;
import org.pdtoolkit.schedule.query.RegionFilter;
import org.pdtoolkit.schedule.query.RegionMeasure;
import org.pdtoolkit.schedule.query.StateChecks;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/**
 * {@code region} without an id: selects, sorts and prints regions. pd-node applies the filters
 * itself. For pd-server and bundles they run in pdctl, and the server's lists narrow the download
 * where they can.
 */
final class RegionListing {
    private static final String SORT = "--sort";
    private static final String LIMIT = "--limit";
    private static final String WIDE = "--wide";
    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(60);
    private static final int PROGRESS_REGIONS = 200_000;

    private final Invocation call;
    private final RegionFilter filters;
    private final RegionOrder order;
    private final long limit;
    private final RegionLists lists;
    private final TableRanges table;

    /** The regions that PD's lists of the checks have. */
    private final Set<Long> failed = new HashSet<>();

    private RegionStates states;

    /** Null if no filter needs the stores. */
    private StateChecks stateChecks;

    private Predicate<Region> misplaced = region -> false;

    private boolean reportsAreDue;
    private long examined;
    private long unreported;

    /** Whether all regions were examined, or only enough for the limit. */
    private boolean complete = true;

    private RegionListing(Invocation call, RegionFilter filters) {
        this.call = call;
        this.filters = filters;
        order = order(call);
        limit = limit(call);
        table = TableOption.read(call);
        lists = new RegionLists(call.client(SCAN_TIMEOUT), call.flag("--no-forward"));
    }

    static CommandNode addFlags(CommandNode node) {
        return RegionFilters.addTo(node)
                .option(
                        SORT,
                        "BY",
                        "size, keys, write, read, cpu, version or confver",
                        RegionMeasure.words())
                .option(
                        LIMIT,
                        "N",
                        "only the first N; default: 10000 on a terminal, else all",
                        List.of("10", "100"))
                .flag(WIDE, "add the address of the leader");
    }

    /** Returns whether the command has a filter other than {@code --table}, or sorts or limits. */
    static boolean hasFlags(Invocation call) {
        return hasFilter(call) || Stream.of(SORT, LIMIT, WIDE).anyMatch(call::flag);
    }

    private static boolean hasFilter(Invocation call) {
        return RegionFilters.FLAGS.stream().anyMatch(call::flag);
    }

    static void run(Invocation call, RegionFilter filters) {
        RegionListing listing = new RegionListing(call, filters);
        try (RegionSorter sorter =
                new RegionSorter(listing.order, listing.limit, RegionSorter.MEMORY_BYTES)) {
            listing.show(sorter);
        } catch (IOException | UncheckedIOException e) {
            throw CtlException.failed(
                    "cannot keep the regions in a temporary file: " + e.getMessage(),
                    "set TMPDIR to a directory with more space, or add a filter or --limit",
                    e);
        }
    }

    private static RegionOrder order(Invocation call) {
        String text =
                ListOptions.order(
                        call, RegionMeasure.words(), "pdctl region --sort write --limit 3");
        return text == null ? null : RegionOrder.valueOf(text.toUpperCase(Locale.ROOT));
    }

    private static long limit(Invocation call) {
        return ListOptions.limit(
                call,
                call.isForPeople() ? RegionPrinter.PART_REGIONS : Long.MAX_VALUE,
                "pdctl region --limit 100");
    }

    private void show(RegionSorter sorter) {
        boolean asked = hasFlags(call) || !filters.checks().isEmpty();
        long total = asked || call.session().console().tty().err() ? lists.count() : -1;
        prepare();
        if (!query(sorter)) {
            select(sorter, total);
        }
        RegionView view =
                asked && (call.isForPeople() || call.settings().format() == Format.TABLE)
                        ? RegionView.withStates(call, order, call.flag(WIDE))
                        : RegionView.of(call, null);
        long shown = Math.min(limit, sorter.offered());
        new RegionPrinter(call, view).print(shown, sorter.finish());
        boolean incomplete = unreported > 0 && filters.needsHeartbeats();
        if (incomplete) {
            call.note(
                    "the list may be incomplete: the PD leader has no heartbeat yet of "
                            + Words.count(unreported, "region")
                            + "; '--check not-reported' lists them");
        }
        if (asked || call.session().console().tty().err()) {
            String more =
                    sorter.offered() > shown && complete
                            ? (sorter.offered() - shown) + " more follow"
                            : "more follow";
            call.session()
                    .console()
                    .note(
                            RegionPrinter.summary(shown, total)
                                    + (sorter.offered() > shown
                                            ? "; " + more + " with a higher --limit"
                                            : ""));
        }
        HealthNotes.afterChecks(call, filters.checks(), incomplete);
        if (sorter.offered() > shown && filters.checks().isEmpty()) {
            // The worst regions may be among those that the limit hides.
            HealthNotes.afterSummary(call);
        }
    }

    /** Reads what the filters need besides the regions, and rejects unknown stores. */
    private void prepare() {
        List<Long> named =
                Stream.of(filters.stores(), filters.notStores(), filters.leaders())
                        .flatMap(Set::stream)
                        .toList();
        if (named.isEmpty() && RegionFilter.LISTED_CHECKS.containsAll(filters.checks())) {
            return;
        }
        states = RegionStates.read(call.client());
        for (long id : named) {
            if (states.stores().get(id) == null) {
                requirePeers(id);
            }
        }
        reportsAreDue =
                filters.checks().contains(StateChecks.NO_LEADER)
                        && states.reportsAreDue(call.client());
        List<String> labels =
                filters.checks().contains(StateChecks.ISOLATION)
                        ? RegionStates.locationLabels(call.client())
                        : List.of();
        stateChecks = new StateChecks(filters.checks(), states.facts(), labels, reportsAreDue);
        if (stateChecks.lacksLocations()) {
            call.note(
                    "isolation was not checked: the stores' labels and addresses"
                            + " give one location");
        }
    }

    /**
     * After a restore or an unsafe recovery, regions can have peers on a store without a record.
     */
    private void requirePeers(long store) {
        boolean[] found = {false};
        lists.read(
                RegionApi.OF_STORE.at(store),
                region -> {
                    found[0] = true;
                    return false;
                },
                listed -> {});
        if (!found[0]) {
            throw RegionCommand.unknownStore(Long.toUnsignedString(store));
        }
    }

    /** Lets the server select the regions. Returns false if it cannot, or if that gains nothing. */
    private boolean query(RegionSorter sorter) {
        boolean ranks = order != null && limit < RegionScan.PAGE_REGIONS;
        // Only the leader can run the checks.
        if ((filters.isEmpty() && !ranks)
                || (call.flag("--no-forward") && !filters.checks().isEmpty())) {
            return false;
        }
        ServerSelection server =
                new ServerSelection(
                        new RegionQueries(lists, filters, reportsAreDue), spans(), sorter);
        boolean served =
                ranks
                        ? server.rank(order.measure, (int) limit)
                        : server.list(
                                order == null ? limit : Long.MAX_VALUE,
                                count -> noteProgress(count, -1));
        complete = server.isComplete();
        unreported = server.unreported();
        return served;
    }

    private List<KeySpan> spans() {
        return table == null ? List.of(KeySpan.ALL) : table.spans();
    }

    private void select(RegionSorter sorter, long total) {
        if (filters.checks().contains(PlacementCheck.NAME)) {

            misplaced = new RuleCheck(call.client(), states.stores(), span -> true).misplaced();
        }
        List<Route<RegionApi.Regions>> checkPaths =
                filters.checks().stream()
                        .filter(RegionFilter.LISTED_CHECKS::contains)
                        .map(RegionApi.CHECK::at)
                        .toList();
        if (!checkPaths.isEmpty() && checkPaths.size() == filters.checks().size()) {
            fromLists(checkPaths, region -> passes(region) && sorter.offer(region), sorter);
            return;
        }
        checkPaths.forEach(path ->
                noteIfCut(
                        lists.read(
                                path,
                                region -> {
                                    failed.add(region.id());
                                    return false;
                                },
                                listed -> {})));
        Predicate<Region> wanted = region -> passes(region) && failsCheck(region);
        Set<Long> stores = filters.leaders().isEmpty() ? filters.stores() : filters.leaders();
        if (table == null && !stores.isEmpty() && 2 * regionsOn(stores) <= total) {
            fromLists(
                    stores.stream().map(RegionApi.OF_STORE::at).toList(),
                    wanted.and(sorter::offer),
                    sorter);
        } else if (order != null
                && limit < RegionScan.PAGE_REGIONS
                && table == null
                && !hasFilter(call)) {
            complete = false;
            fromLists(
                    List.of(RegionApi.TOP.at(order.measure.route()).query("limit=" + (limit + 1))),
                    sorter::offer,
                    sorter);
        } else {
            lists.pages(spans(), wanted, (page, size) -> onPage(page, size, sorter, total));
        }
    }

    private long regionsOn(Set<Long> stores) {
        return stores.stream()
                .map(states.stores()::get)
                .mapToLong(store -> store == null ? 0 : store.regionCount())
                .sum();
    }

    private void fromLists(
            List<Route<RegionApi.Regions>> paths, Predicate<Region> wanted, RegionSorter sorter) {
        Set<Long> seen = new HashSet<>();
        for (Route<?> path : paths) {
            noteIfCut(
                    lists.read(
                            path,
                            region -> seen.add(region.id()) && wanted.test(region),
                            sorter::add));
        }
    }

    private void noteIfCut(long missing) {
        if (missing > 0) {
            call.note(
                    "the result is incomplete: the bundle lacks "
                            + Words.count(missing, "region")
                            + " of a check's list");
        }
    }

    private boolean onPage(
            List<RegionLists.Listed> page, int size, RegionSorter sorter, long total) {
        page.stream().filter(listed -> sorter.offer(listed.region())).forEach(sorter::add);
        noteProgress(size, total);
        complete = order != null || sorter.offered() <= limit || examined == total;
        return order != null || sorter.offered() <= limit;
    }

    private void noteProgress(int regions, long total) {
        boolean due = (examined + regions) / PROGRESS_REGIONS > examined / PROGRESS_REGIONS;
        examined += regions;
        if (due && call.session().console().tty().err()) {
            call.note("read " + RegionPrinter.summary(examined, total));
        }
    }

    private boolean passes(Region region) {
        boolean inTable = table == null || table.overlaps(region.span());
        unreported += inTable && !RegionScan.isReported(region) ? 1 : 0;
        return inTable && filters.accepts(region);
    }

    private boolean failsCheck(Region region) {
        return filters.checks().isEmpty()
                || failed.contains(region.id())
                || misplaced.test(region)
                || (stateChecks != null
                        && stateChecks.fails(region, RegionScan.isReported(region)));
    }
}
