package org.pdtoolkit.ctl.command.region;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.units.ByteSize;

/**
 * The filters of {@code region}. A region must pass all of them, and one value of each list.
 *
 * @param peers the accepted numbers of peers
 */
record RegionFilters(
        Set<Long> stores,
        Set<Long> notStores,
        Set<Long> leaders,
        IntPredicate peers,
        long minBytes,
        long maxBytes,
        Set<String> checks) {
    static final String NO_QUORUM = "no-quorum";
    static final String NO_LEADER = "no-leader";
    static final String NOT_REPORTED = "not-reported";
    static final String ISOLATION = "isolation";

    /** The checks for which PD has a list. */
    static final List<String> SERVER_CHECKS =
            List.of(
                    "miss-peer",
                    "extra-peer",
                    "down-peer",
                    "learner-peer",
                    "pending-peer",
                    "offline-peer",
                    "empty-region",
                    "oversized-region",
                    "undersized-region");

    static final List<String> CHECKS =
            Stream.concat(
                            SERVER_CHECKS.stream(),
                            Stream.of(NO_QUORUM, NO_LEADER, NOT_REPORTED, ISOLATION))
                    .toList();

    private static final String STORE = "--store";
    private static final String NOT_STORE = "--not-store";
    private static final String LEADER = "--leader";
    private static final String PEERS = "--peers";
    private static final String MIN_SIZE = "--min-size";
    private static final String MAX_SIZE = "--max-size";
    private static final String CHECK = "--check";

    static final List<String> FLAGS =
            List.of(STORE, NOT_STORE, LEADER, PEERS, MIN_SIZE, MAX_SIZE, CHECK);

    static CommandNode addTo(CommandNode node) {
        List<String> sizes = List.of("30MiB", "1GiB");
        return node.option(
                        STORE, "IDS", "with a peer on any of these stores", CompletionSource.STORES)
                .option(NOT_STORE, "IDS", "without a peer on these stores", CompletionSource.STORES)
                .option(LEADER, "IDS", "led by one of these stores", CompletionSource.STORES)
                .option(
                        PEERS,
                        "N",
                        "with N peers; also '!=N', '<N', '>=N' and so on",
                        List.of("3", "5"))
                .option(MIN_SIZE, "SIZE", "at least this large, such as 1GiB", sizes)
                .option(MAX_SIZE, "SIZE", "at most this large", sizes)
                .option(CHECK, "LIST", "failing any of these checks; see 'region check'", CHECKS);
    }

    /** Parses the flags. Sends no request. */
    static RegionFilters of(Invocation call) {
        Set<String> checks = values(call, CHECK);
        for (String check : checks) {
            if (!CHECKS.contains(check)) {
                throw CtlException.usage(
                        "invalid --check '" + check + "': expected " + String.join(", ", CHECKS),
                        "for example: pdctl region --check down-peer,pending-peer");
            }
        }
        return new RegionFilters(
                ids(call, STORE),
                ids(call, NOT_STORE),
                ids(call, LEADER),
                peers(call.option(PEERS)),
                bytes(call, MIN_SIZE, 0),
                bytes(call, MAX_SIZE, Long.MAX_VALUE),
                checks);
    }

    static RegionFilters ofChecks(Set<String> checks) {
        return new RegionFilters(
                Set.of(), Set.of(), Set.of(), count -> true, 0, Long.MAX_VALUE, checks);
    }

    private static Set<String> values(Invocation call, String flag) {
        Set<String> values = new TreeSet<>();
        call.options(flag)
                .forEach(
                        list ->
                                Stream.of(list.split(",", -1))
                                        .map(String::strip)
                                        .forEach(values::add));
        return values;
    }

    private static Set<Long> ids(Invocation call, String flag) {
        Set<Long> ids = new TreeSet<>();
        for (String id : values(call, flag)) {
            ids.add(
                    Long.parseUnsignedLong(
                            Ids.decimal(id, "store id", "pdctl region " + flag + " 4,5")));
        }
        return ids;
    }

    private static IntPredicate peers(String text) {
        if (text == null) {
            return count -> true;
        }
        Matcher parts = Pattern.compile("(|==?|!=|<=?|>=?) *(\\d{1,4})").matcher(text.strip());
        if (!parts.matches()) {
            throw CtlException.usage(
                    "invalid --peers '"
                            + text
                            + "': expected a number, after !=, <, <=, > or >= or alone",
                    "for example, in quotes: pdctl region --peers '!=3'");
        }
        int number = Integer.parseInt(parts.group(2));
        return switch (parts.group(1)) {
            case "!=" -> count -> count != number;
            case "<" -> count -> count < number;
            case "<=" -> count -> count <= number;
            case ">" -> count -> count > number;
            case ">=" -> count -> count >= number;
            default -> count -> count == number;
        };
    }

    private static long bytes(Invocation call, String flag, long absent) {
        String text = call.option(flag);
        try {
            // A bare number could be meant as bytes or as MiB.
            if (text == null || text.matches("\\d[\\d.]* ?[a-zA-Z]+|0")) {
                return text == null ? absent : ByteSize.parse(text);
            }
        } catch (NumberFormatException e) {
            // Fall through to the usage error, which quotes the value.
        }
        throw CtlException.usage(
                "invalid " + flag + " '" + text + "': expected a size with its unit",
                "for example: pdctl region " + flag + " 30MiB");
    }

    /** Returns whether a filter depends on the regions' heartbeats to this PD leader. */
    boolean needsHeartbeats() {
        return hasSize()
                || !leaders.isEmpty()
                || checks.stream()
                        .anyMatch(
                                check ->
                                        !Set.of(NO_QUORUM, NOT_REPORTED, ISOLATION)
                                                .contains(check));
    }

    private boolean hasSize() {
        return minBytes > 0 || maxBytes < Long.MAX_VALUE;
    }

    /** Applies all filters but the checks. A region that has not reported has no size. */
    boolean accepts(Region region) {
        long bytes = region.flow().sizeMib() << 20;
        return (stores.isEmpty() || hasPeer(region, stores))
                && !hasPeer(region, notStores)
                && (leaders.isEmpty()
                        || (region.leader() != null && leaders.contains(region.leader().storeId())))
                && peers.test(region.peers().size())
                && (!hasSize() || (bytes > 0 && bytes >= minBytes && bytes <= maxBytes));
    }

    private static boolean hasPeer(Region region, Set<Long> stores) {
        for (Peer peer : region.peers()) {
            if (stores.contains(peer.storeId())) {
                return true;
            }
        }
        return false;
    }
}
