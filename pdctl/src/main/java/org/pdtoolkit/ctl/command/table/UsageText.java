package org.pdtoolkit.ctl.command.table;

import java.util.List;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.ctl.tidb.Usage;

/** The columns of a {@link Usage}. */
final class UsageText {
    static final String SHARED =
            "~ includes regions that also hold other tables or indexes, so the figure is too high";

    private static final double MIB = 1 << 20;

    private UsageText() {}

    /** Returns the given headings, followed by those of {@link #row}. */
    static List<String> headings(String... first) {
        return Stream.concat(Stream.of(first), Stream.of("SIZE", "REGIONS", "WRITE", "READ"))
                .toList();
    }

    static List<String> row(Usage usage, String... first) {
        String mark = usage.shared() > 0 ? "~" : "";
        return Stream.concat(
                        Stream.of(first),
                        Stream.of(
                                mark + Sizes.text(usage.sizeMib() * MIB),
                                Long.toString(usage.regions()),
                                rate(mark, usage.write()),
                                rate(mark, usage.read())))
                .toList();
    }

    static String rate(String mark, double bytesPerSecond) {
        return bytesPerSecond == 0 ? "0" : mark + Sizes.text(bytesPerSecond) + "/s";
    }
}
