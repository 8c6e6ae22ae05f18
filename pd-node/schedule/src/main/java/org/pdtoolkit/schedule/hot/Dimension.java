package org.pdtoolkit.schedule.hot;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The dimensions in which load is measured. Their lower-case names are used in PD's configuration.
 */
public enum Dimension {
    BYTE,
    KEY,
    QUERY,
    /** CPU usage in percent of a core. Reported for reads only. */
    CPU;

    public static final List<Dimension> ALL = List.of(values());

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<Dimension> of(String text) {
        return Arrays.stream(values()).filter(d -> d.text().equals(text)).findAny();
    }
}
