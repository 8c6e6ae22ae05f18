package org.pdtoolkit.ctl.preview;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.api.DryRunApi.Plan;
import org.pdtoolkit.api.DryRunApi.Regions;
import org.pdtoolkit.api.DryRunApi.Report;
import org.pdtoolkit.api.DryRunApi.StoreUsage;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.text.Words;

/** Formats the fields {@code regions}, {@code warnings} and {@code forecast} of a dry run. */
final class ForecastText {
    private static final int STORES_MAX = 20;
    private static final double MIB = 1 << 20;

    /** The phrase for one peer per region, and the format for several. */
    private record Phrase(String single, String several) {}

    private static final Map<String, Phrase> ACTIONS =
            Map.of(
                    "move-peer", new Phrase("move a peer of", "move %s peers of"),
                    "add-peer", new Phrase("add a peer to", "add %s peers to"),
                    "remove-peer", new Phrase("remove a peer from", "remove %s peers from"),
                    "change-role", new Phrase("change a peer's role in", "change %s roles in"),
                    "transfer-leader", new Phrase("transfer the leader of", ""),
                    "split", new Phrase("split", ""),
                    "stay", new Phrase("stop rescheduling", ""),
                    "recover", new Phrase("force a new quorum for", ""),
                    "lose-data", new Phrase("lose all data of", ""));

    private ForecastText() {}

    /**
     * Returns the lines.
     *
     * @param earlier the number of earlier requests that the forecast includes
     */
    static List<String> lines(Report outcome, int earlier) {
        List<String> lines = new ArrayList<>();
        Plan forecast = outcome.forecast();
        if (forecast != null && earlier > 0) {
            lines.add("together with the script's " + Words.count(earlier, "earlier change") + ":");
        }
        outcome.regions().forEach(regions -> lines.add(regions(regions)));
        if (forecast != null) {
            lines.addAll(verdict(forecast));
        }
        for (String warning : outcome.warnings()) {
            lines.add("warning: " + SafeText.oneLine(warning));
        }
        lines.addAll(stores(forecast == null ? List.of() : forecast.stores()));
        return lines;
    }

    private static String regions(Regions regions) {
        String action = regions.action();
        Phrase phrase = ACTIONS.getOrDefault(action, new Phrase(action, ""));
        long count = regions.count();
        long peers = regions.peers();
        List<String> ids = regions.examples().stream().map(Long::toUnsignedString).toList();
        return (peers > count && !phrase.several().isEmpty()
                        ? phrase.several().replace("%s", Long.toString(peers))
                        : phrase.single())
                + " "
                + Words.count(count, "region")
                + " ("
                + Sizes.text(regions.sizeMib() * MIB)
                + "): "
                + String.join(", ", ids)
                + (count > ids.size() ? ", ..." : "");
    }

    private static List<String> verdict(Plan forecast) {
        String verdict = forecast.verdict();
        if (verdict.equals("blocked")) {
            return List.of("the change cannot finish");
        }
        long peers = forecast.peers();
        long seconds = forecast.seconds();
        String work =
                peers == 0
                        ? "no data to copy"
                        : Words.count(peers, "peer")
                                + " ("
                                + Sizes.text(forecast.sizeMib() * MIB)
                                + ") to copy";
        String estimate = forecast.lowerBound() ? ", at least " : ", about ";
        String line =
                (verdict.equals("finishes")
                                ? "the change can finish: "
                                : "no obstacle found, but not all was checked: ")
                        + work
                        + (seconds == 0 ? "" : estimate + Times.span(rounded(seconds)));
        String limit = forecast.limitedBy();
        return limit.isEmpty()
                ? List.of(line)
                : List.of(line, "the time is set by " + SafeText.oneLine(limit));
    }

    /** Rounds an estimate of five minutes or more to whole minutes. */
    private static Duration rounded(long seconds) {
        return seconds < 300
                ? Duration.ofSeconds(seconds)
                : Duration.ofMinutes((seconds + 30) / 60);
    }

    /** Returns a table of the stores that gain or lose peers; of many, the fullest. */
    private static List<String> stores(List<StoreUsage> all) {
        List<StoreUsage> changed = new ArrayList<>(all);
        changed.removeIf(store -> store.peers() == store.peersAfter());
        List<String> lines = new ArrayList<>();
        if (changed.size() > STORES_MAX) {
            changed.sort(Comparator.comparingDouble(one -> -percent(one, one.usedBytesAfter())));
        }
        for (StoreUsage store : changed.subList(0, Math.min(changed.size(), STORES_MAX))) {
            double capacity = store.capacityBytes();
            lines.add(
                    row(
                            Long.toUnsignedString(store.id()),
                            store.peers() + " -> " + store.peersAfter(),
                            capacity == 0
                                    ? "unknown"
                                    : String.format(
                                            Locale.ROOT,
                                            "%.1f%% -> %.1f%% of %s",
                                            percent(store, store.usedBytes()),
                                            percent(store, store.usedBytesAfter()),
                                            Sizes.text(capacity))));
        }
        if (!lines.isEmpty()) {
            lines.add(0, row("STORE", "PEERS", "DISK USED"));
        }
        if (changed.size() > STORES_MAX) {
            lines.add(
                    "and " + (changed.size() - STORES_MAX) + " emptier; -o json lists all stores");
        }
        return lines;
    }

    private static String row(String store, String peers, String disk) {
        return String.format(Locale.ROOT, "%-10s %-18s %s", store, peers, disk);
    }

    private static double percent(StoreUsage store, long bytes) {
        return 100.0 * bytes / Math.max(1, store.capacityBytes());
    }
}
