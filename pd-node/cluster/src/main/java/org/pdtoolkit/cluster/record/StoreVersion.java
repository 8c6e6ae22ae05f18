package org.pdtoolkit.cluster.record;

import java.util.regex.Pattern;

/**
 * Version of a store or of the cluster.
 *
 * <p>Source: github.com/coreos/go-semver and PD's {@code pkg/versioninfo}.
 *
 * @param preRelease what follows the hyphen; empty for a release
 * @param metadata what follows the plus sign; does not count in comparisons
 */
public record StoreVersion(long major, long minor, long patch, String preRelease, String metadata)
        implements Comparable<StoreVersion> {
    /** Of a cluster whose stores have not said theirs. */
    public static final StoreVersion NONE = new StoreVersion(0, 0, 0, "", "");

    /** Of stores from the time before they said it. */
    private static final StoreVersion OLDEST = new StoreVersion(1, 0, 0, "", "");

    private static final Pattern IDENTIFIER = Pattern.compile("[0-9A-Za-z.-]+");
    private static final Pattern NUMBER = Pattern.compile("[+-]?\\d{1,18}");
    private static final Pattern WHOLE_NUMBER = Pattern.compile("\\d{1,18}");

    /**
     * @throws IllegalArgumentException in Go's words
     */
    public static StoreVersion parse(String text) {
        if (text.isEmpty()) {
            return OLDEST;
        }
        String rest = text.startsWith("v") ? text.substring(1) : text;
        String[] plus = rest.split("\\+", 2);
        String[] hyphen = plus[0].split("-", 2);
        String[] numbers = hyphen[0].split("\\.", 3);
        if (numbers.length != 3) {
            throw new IllegalArgumentException(hyphen[0] + " is not in dotted-tri format");
        }
        return new StoreVersion(
                number(numbers[0]),
                number(numbers[1]),
                number(numbers[2]),
                identifier("pre-release", hyphen),
                identifier("metadata", plus));
    }

    private static String identifier(String what, String[] parts) {
        String id = parts.length == 1 ? "" : parts[1];
        if (!id.isEmpty() && !IDENTIFIER.matcher(id).matches()) {
            throw new IllegalArgumentException(
                    "failed to validate " + what + ": " + id + " is not a valid semver identifier");
        }
        return id;
    }

    private static long number(String text) {
        if (!NUMBER.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "strconv.ParseInt: parsing \"" + text + "\": invalid syntax");
        }
        return Long.parseLong(text);
    }

    /** Whether a store of {@code store} may join a cluster of this version. */
    public boolean admits(StoreVersion store) {
        return compareTo(store) < 0 || (major == store.major && minor == store.minor);
    }

    @Override
    public int compareTo(StoreVersion other) {
        int result = Long.compare(major, other.major);
        if (result == 0) {
            result = Long.compare(minor, other.minor);
        }
        if (result == 0) {
            result = Long.compare(patch, other.patch);
        }
        return result == 0 ? comparePreRelease(preRelease, other.preRelease) : result;
    }

    /** A release comes after what was built before it; numbers come before words. */
    private static int comparePreRelease(String one, String other) {
        if (one.isEmpty() || other.isEmpty()) {
            return Boolean.compare(one.isEmpty(), other.isEmpty());
        }
        String[] ones = one.split("\\.", -1);
        String[] others = other.split("\\.", -1);
        for (int i = 0; i < Math.min(ones.length, others.length); i++) {
            boolean number = WHOLE_NUMBER.matcher(ones[i]).matches();
            boolean otherNumber = WHOLE_NUMBER.matcher(others[i]).matches();
            int result;
            if (number && otherNumber) {
                result = Long.compare(Long.parseLong(ones[i]), Long.parseLong(others[i]));
            } else if (number || otherNumber) {
                result = number ? -1 : 1;
            } else {
                result = ones[i].compareTo(others[i]);
            }
            if (result != 0) {
                return result;
            }
        }
        return Integer.compare(ones.length, others.length);
    }

    @Override
    public String toString() {
        return major
                + "."
                + minor
                + "."
                + patch
                + (preRelease.isEmpty() ? "" : "-" + preRelease)
                + (metadata.isEmpty() ? "" : "+" + metadata);
    }
}
