package org.pdtoolkit.ctl.command.region;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ListOptions;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.schedule.query.CountFilter;
import org.pdtoolkit.schedule.query.RegionFilter;
import org.pdtoolkit.units.ByteSize;

/** The flags of {@code region} that make a {@link RegionFilter}. */
final class RegionFilters {
    private static final String STORE = "--store";
    private static final String NOT_STORE = "--not-store";
    private static final String LEADER = "--leader";
    private static final String PEERS = "--peers";
    private static final String VOTERS = "--voters";
    private static final String MIN_SIZE = "--min-size";
    private static final String MAX_SIZE = "--max-size";
    private static final String CHECK = "--check";

    static final List<String> FLAGS =
            List.of(STORE, NOT_STORE, LEADER, PEERS, VOTERS, MIN_SIZE, MAX_SIZE, CHECK);

    private RegionFilters() {}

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
                .option(
                        VOTERS,
                        "N",
                        "like --peers, but without learners such as TiFlash",
                        List.of("3", "5"))
                .option(MIN_SIZE, "SIZE", "at least this large, such as 1GiB", sizes)
                .option(MAX_SIZE, "SIZE", "at most this large", sizes)
                .option(
                        CHECK,
                        "LIST",
                        "failing any of these checks; see 'region check'",
                        RegionFilter.CHECKS);
    }

    /** Parses the flags. Sends no request. */
    static RegionFilter of(Invocation call) {
        Set<String> checks = new TreeSet<>();
        ListOptions.values(call, CHECK).forEach(one -> checks.add(one.toLowerCase(Locale.ROOT)));
        for (String check : checks) {
            if (!RegionFilter.CHECKS.contains(check)) {
                throw CtlException.usage(
                        "invalid --check '"
                                + check
                                + "': expected "
                                + String.join(", ", RegionFilter.CHECKS),
                        "for example: pdctl region --check down-peer,pending-peer");
            }
        }
        return new RegionFilter(
                ids(call, STORE),
                ids(call, NOT_STORE),
                ids(call, LEADER),
                count(call, PEERS),
                count(call, VOTERS),
                bytes(call, MIN_SIZE, 0),
                bytes(call, MAX_SIZE, Long.MAX_VALUE),
                checks);
    }

    private static Set<Long> ids(Invocation call, String flag) {
        return ListOptions.storeIds(call, flag, "region");
    }

    private static CountFilter count(Invocation call, String flag) {
        String text = call.option(flag);
        if (text == null) {
            return CountFilter.ANY;
        }
        return CountFilter.parse(text)
                .orElseThrow(() ->
                        CtlException.usage(
                                "invalid "
                                        + flag
                                        + " '"
                                        + text
                                        + "': expected "
                                        + CountFilter.EXPECTED,
                                "for example, in quotes: pdctl region " + flag + " '!=3'"));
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
}
