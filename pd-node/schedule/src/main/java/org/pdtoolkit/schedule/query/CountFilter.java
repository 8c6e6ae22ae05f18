package org.pdtoolkit.schedule.query;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A comparison with a number, such as {@code !=3}.
 *
 * @param operator one of {@code = != < <= > >=}
 */
public record CountFilter(String operator, int number) {
    public static final CountFilter ANY = new CountFilter(">=", 0);

    /** What {@link #parse} accepts, for error messages. */
    public static final String EXPECTED = "a number, after !=, <, <=, > or >= or alone";

    public static Optional<CountFilter> parse(String text) {
        Matcher parts = Pattern.compile("(?:==?|(!=|<=?|>=?))? *(\\d{1,4})").matcher(text.strip());
        if (!parts.matches()) {
            return Optional.empty();
        }
        String operator = parts.group(1) == null ? "=" : parts.group(1);
        return Optional.of(new CountFilter(operator, Integer.parseInt(parts.group(2))));
    }

    public boolean accepts(int count) {
        return switch (operator) {
            case "!=" -> count != number;
            case "<" -> count < number;
            case "<=" -> count <= number;
            case ">" -> count > number;
            case ">=" -> count >= number;
            default -> count == number;
        };
    }

    public String text() {
        return operator + number;
    }
}
