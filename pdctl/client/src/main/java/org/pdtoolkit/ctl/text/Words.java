package org.pdtoolkit.ctl.text;

import java.util.Collection;
import java.util.List;
import org.pdtoolkit.schedule.outage.OutageVerdict;
import org.pdtoolkit.units.GoDuration;

/** Formats counts and lists for messages. */
public final class Words {
    private Words() {}

    /** Returns a count with its noun, such as {@code 1 region} or {@code 2 regions}. */
    public static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** Returns {@code store 4} or {@code stores 4, 5}, with at most ten ids. */
    public static String stores(Collection<Long> ids) {
        return OutageVerdict.storeNames(ids);
    }

    /** Like {@link #stores}, but lists every id. */
    public static String allStores(Collection<String> ids) {
        return (ids.size() == 1 ? "store " : "stores ") + String.join(", ", ids);
    }

    /** Lists the first items, and counts the others. */
    public static String first(List<String> items, int limit) {
        return String.join(", ", items.subList(0, Math.min(limit, items.size())))
                + (items.size() > limit ? " and " + (items.size() - limit) + " more" : "");
    }

    /** Returns a duration in whole seconds, such as {@code 1m30s}. */
    public static String seconds(double millis) {
        long seconds = Math.max(1, Math.round(Math.abs(millis) / 1_000));
        return seconds > 1_000_000
                ? seconds / 86_400 + " days"
                : GoDuration.formatMillis(seconds * 1_000);
    }
}
