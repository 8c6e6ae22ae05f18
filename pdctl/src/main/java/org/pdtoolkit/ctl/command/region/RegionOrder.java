package org.pdtoolkit.ctl.command.region;

import java.util.stream.Stream;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.schedule.query.RegionMeasure;
import org.pdtoolkit.schedule.region.Region;

/** The column of each {@link RegionMeasure}. */
enum RegionOrder {
    SIZE(RegionMeasure.SIZE, "SIZE"),
    KEYS(RegionMeasure.KEYS, "KEYS"),
    WRITE(RegionMeasure.WRITE, "WRITTEN"),
    READ(RegionMeasure.READ, "READ"),
    CPU(RegionMeasure.CPU, "CPU"),
    VERSION(RegionMeasure.VERSION, "EPOCH"),
    CONFVER(RegionMeasure.CONFVER, "EPOCH");

    final RegionMeasure measure;
    final String heading;

    RegionOrder(RegionMeasure measure, String heading) {
        this.measure = measure;
        this.heading = heading;
    }

    /** Returns the order of a top list, or {@code null} if regions do not show its value. */
    static RegionOrder ofRoute(String route) {
        return Stream.of(values())
                .filter(order -> order.measure.route().equals(route))
                .findFirst()
                .orElse(null);
    }

    String text(Region region) {
        long number = measure.of(region);
        return switch (this) {
            case SIZE -> number + " MiB";
            case WRITE, READ -> Sizes.text((double) number);
            case KEYS, CPU -> Long.toUnsignedString(number);
            case VERSION, CONFVER -> region.epoch().version() + "." + region.epoch().confVer();
        };
    }
}
