package org.pdtoolkit.ctl.cli;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.client.CtlException;

/** Parses the flags that mean the same in every list. Sends no request. */
public final class ListOptions {
    public static final String LIMIT = "--limit";

    private ListOptions() {}

    /** Returns the value of {@code --limit}, or {@code absent}. */
    public static long limit(Invocation call, long absent, String example) {
        String text = call.option(LIMIT);
        if (text != null && !text.matches("[1-9]\\d{0,8}")) {
            throw CtlException.usage(
                    "invalid --limit '" + text + "': expected a positive number",
                    "for example: " + example);
        }
        return text == null ? absent : Long.parseLong(text);
    }

    /** Returns the values of a flag that may be repeated, or be a list with commas. */
    public static Set<String> values(Invocation call, String flag) {
        return call.options(flag).stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .map(String::strip)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the {@link #values} as store ids. */
    public static Set<Long> storeIds(Invocation call, String flag, String command) {
        Set<Long> ids = new TreeSet<>();
        for (String id : values(call, flag)) {
            ids.add(
                    Long.parseUnsignedLong(
                            Ids.decimal(id, "store id", "pdctl " + command + " " + flag + " 4,5")));
        }
        return ids;
    }

    /** Returns the value of {@code --sort}, which must be one of the orders, or null without it. */
    public static String order(Invocation call, List<String> orders, String example) {
        String order = call.option("--sort");
        if (order != null && !orders.contains(order)) {
            throw CtlException.usage(
                    "invalid --sort '" + order + "': expected " + String.join(", ", orders),
                    "for example: " + example);
        }
        return order;
    }
}
