package org.pdtoolkit.pdapi.http.history;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Parses the query parameters of the history endpoints. An empty parameter counts as absent, and an
 * invalid one throws {@link ApiException}.
 */
public final class HistoryParameters {
    private static final String TIME = "a time in Unix milliseconds";

    private final HttpCall call;

    public HistoryParameters(HttpCall call) {
        this.call = call;
    }

    /** Returns the inclusive start in Unix milliseconds, by default 0. */
    public long since() {
        return value("since", TIME, Long::parseLong, 0L);
    }

    /** Returns the inclusive end in Unix milliseconds; by default there is none. */
    public long until() {
        long until = value("until", TIME, Long::parseLong, Long.MAX_VALUE);
        if (until < since()) {
            throw invalid("until", Long.toString(until), "a time that is not before 'since'");
        }
        return until;
    }

    /**
     * Parses one parameter.
     *
     * @param parser throws {@link IllegalArgumentException} for an invalid value
     */
    public <T> T value(String name, String expected, Function<String, T> parser, T absent) {
        String text = Query.first(call, name);
        return text.isEmpty() ? absent : parse(name, text, expected, parser);
    }

    /** Parses a parameter that may be repeated or hold a comma-separated list. */
    <T> Set<T> values(String name, String expected, Function<String, T> parser) {
        return Query.values(call, name).stream()
                .filter(list -> !list.isEmpty())
                .flatMap(list -> List.of(list.split(",", -1)).stream())
                .map(text -> parse(name, text, expected, parser))
                .collect(Collectors.toSet());
    }

    private static <T> T parse(
            String name, String text, String expected, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw invalid(name, text, expected);
        }
    }

    private static ApiException invalid(String name, String text, String expected) {
        return new ApiException(RequestErrors.QUERY_INVALID, name, text, expected);
    }
}
