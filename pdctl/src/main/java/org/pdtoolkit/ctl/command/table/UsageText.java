package org.pdtoolkit.ctl.command.table;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.ctl.tidb.TableInfo;
import org.pdtoolkit.ctl.tidb.Usage;

/** The columns and JSON fields of a {@link Usage}. */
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

    /** Adds the figures to a JSON object, and returns it. */
    static Map<String, Object> json(Map<String, Object> json, Usage usage) {
        json.put("size_mib", usage.sizeMib());
        json.put("keys", usage.keys());
        json.put("regions", usage.regions());
        json.put("shared_regions", usage.shared());
        json.put("unreported_regions", usage.unreported());
        json.put("write_bytes_per_second", usage.write());
        json.put("read_bytes_per_second", usage.read());
        return json;
    }

    /** Returns a JSON object with a table's id, and its names if they are known. */
    static Map<String, Object> json(TableInfo table) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("database", table.name().isEmpty() ? null : table.database());
        json.put("table", table.name().isEmpty() ? null : table.name());
        json.put("id", table.id());
        return json;
    }
}
