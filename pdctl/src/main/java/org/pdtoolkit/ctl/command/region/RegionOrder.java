package org.pdtoolkit.ctl.command.region;

import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.schedule.region.Region;

/** The values by which regions are sorted, the largest first. */
enum RegionOrder {
    SIZE("size", "SIZE", region -> region.flow().sizeMib()),
    KEYS("keys", "KEYS", region -> region.flow().keys()),
    WRITE("writeflow", "WRITTEN", region -> region.flow().writtenBytes()),
    READ("readflow", "READ", region -> region.flow().readBytes()),
    CPU("cpu", "CPU", region -> region.flow().cpuMillis()),
    VERSION("version", "EPOCH", region -> region.epoch().version()),
    CONFVER("confver", "EPOCH", region -> region.epoch().confVer());

    /** The last segment of PD's route for the top list. */
    final String route;

    final String heading;

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    final ToLongFunction<Region> value;

    RegionOrder(String route, String heading, ToLongFunction<Region> value) {
        this.route = route;
        this.heading = heading;
        this.value = value;
    }

    static List<String> words() {
        return Stream.of(values()).map(order -> order.name().toLowerCase(Locale.ROOT)).toList();
    }

    /** Returns the order of a top list, or {@code null} if regions do not show its value. */
    static RegionOrder ofRoute(String route) {
        return Stream.of(values())
                .filter(order -> order.route.equals(route))
                .findFirst()
                .orElse(null);
    }

    String text(Region region) {
        long number = value.applyAsLong(region);
        return switch (this) {
            case SIZE -> number + " MiB";
            case WRITE, READ -> Sizes.text((double) number);
            case KEYS, CPU -> Long.toUnsignedString(number);
            case VERSION, CONFVER -> region.epoch().version() + "." + region.epoch().confVer();
        };
    }
}
