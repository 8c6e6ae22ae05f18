package org.pdtoolkit.schedule.forecast;

import java.math.BigDecimal;
import java.util.Collection;
import org.pdtoolkit.schedule.outage.OutageVerdict;

/** Formats the parts that a forecast's messages and JSON share. */
final class Phrases {
    private Phrases() {}

    static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    static String number(double value) {
        return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    }

    /** Formats store ids, such as {@code store 4} or {@code stores 4, 5}. */
    static String stores(Collection<Long> ids) {
        return OutageVerdict.storeNames(ids.stream().sorted(Long::compareUnsigned).toList());
    }
}
