package org.pdtoolkit.schedule.query;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.pdtoolkit.schedule.region.Region;

/** The unsigned values by which regions are sorted, the largest first. */
public enum RegionMeasure {
    SIZE("size"),
    KEYS("keys"),
    WRITE("writeflow"),
    READ("readflow"),
    CPU("cpu"),
    VERSION("version"),
    CONFVER("confver");

    private final String route;

    RegionMeasure(String route) {
        this.route = route;
    }

    /** Returns the last segment of PD's route for the top list. */
    public String route() {
        return route;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static List<String> words() {
        return Stream.of(values()).map(RegionMeasure::word).toList();
    }

    /** Returns the measure with this {@link #word}, or null. */
    public static RegionMeasure ofWord(String word) {
        return Stream.of(values()).filter(one -> one.word().equals(word)).findFirst().orElse(null);
    }

    public long of(Region region) {
        return switch (this) {
            case SIZE -> region.sizeMib();
            case KEYS -> region.keys();
            case WRITE -> region.flow().writtenBytes();
            case READ -> region.flow().readBytes();
            case CPU -> region.flow().cpuMillis();
            case VERSION -> region.epoch().version();
            case CONFVER -> region.epoch().confVer();
        };
    }
}
