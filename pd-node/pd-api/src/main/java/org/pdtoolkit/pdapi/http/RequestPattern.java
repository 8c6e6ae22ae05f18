package org.pdtoolkit.pdapi.http;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.List;
import java.util.function.Predicate;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * A regular expression from a request, in the syntax of Go's {@code regexp} package. It matches a
 * string if it matches any substring.
 *
 * <p>RE2/J matches in time proportional to the size of the compiled program times the length of the
 * input. RE2/J limits neither, so this class does. {@link PatternSize} estimates the program size.
 *
 * <p>Not thread-safe; an instance serves one request.
 */
public final class RequestPattern implements Predicate<String> {
    static final int CHARS_MAX = 4_096;
    static final int SIZE_MAX = 5_000;

    /**
     * Limits the matching work of one request. Each match costs the size of the compiled pattern
     * times the length of the input.
     */
    static final long STEPS_MAX = 100_000_000;

    private final Pattern pattern;
    private long steps;

    private RequestPattern(Pattern pattern) {
        this.pattern = pattern;
    }

    /**
     * Compiles an expression.
     *
     * @throws ApiException if the expression is invalid or too large
     */
    public static RequestPattern compile(String regex) {
        if (regex.length() > CHARS_MAX) {
            throw refusal(
                    "expression too large: %d characters, expected at most %d",
                    regex.length(), CHARS_MAX);
        }
        if (PatternSize.of(regex) > SIZE_MAX) {
            throw refusal(
                    "expression too large: it has more than %d elements once its counted"
                            + " repetitions are expanded",
                    SIZE_MAX);
        }
        try {
            return new RequestPattern(Pattern.compile(regex));
        } catch (PatternSyntaxException e) {
            throw refusal("%s: `%s`", e.getDescription(), e.getPattern());
        }
    }

    /**
     * Compiles up to {@code countMax} expressions.
     *
     * @throws ApiException if there are more, or one is invalid or too large
     */
    public static List<RequestPattern> compileAll(List<String> regexes, int countMax) {
        if (regexes.size() > countMax) {
            throw refusal("%d expressions, expected at most %d", regexes.size(), countMax);
        }
        return regexes.stream().map(RequestPattern::compile).toList();
    }

    /**
     * Returns whether the expression matches.
     *
     * @throws ApiException if this request has used up {@link #STEPS_MAX}
     */
    @Override
    public boolean test(String input) {
        steps += (long) pattern.programSize() * (input.length() + 1);
        if (steps > STEPS_MAX) {
            throw refusal(
                    "expression too expensive: matching needs more than %d steps; use a"
                            + " simpler one",
                    STEPS_MAX);
        }
        return testUnmetered(input);
    }

    /** Matches without the limit on steps, for background work that the client can cancel. */
    public boolean testUnmetered(String input) {
        return pattern.matcher(input).find();
    }

    static ApiException refusal(String format, Object... arguments) {
        return new ApiException(RequestErrors.REGEXP, format.formatted(arguments));
    }
}
