package org.pdtoolkit.cluster.record;

import java.util.regex.Pattern;

/**
 * The semantic version of a store or of the cluster.
 *
 * <p>Source: github.com/coreos/go-semver and PD's {@code pkg/versioninfo}.
 *
 * @param preRelease the part after the hyphen; empty for a release
 * @param metadata the part after the plus sign; ignored by {@link #compareTo}
 */
public record StoreVersion(long major, long minor, long patch, String preRelease, String metadata)
        implements Comparable<StoreVersion> {
    /** The cluster version before any store has registered. */
    public static final StoreVersion NONE = new StoreVersion(0, 0, 0, "", "");

    /** The version assumed for a store that reports none. */
    private static final StoreVersion OLDEST = new StoreVersion(1, 0, 0, "", "");

    private static final Pattern IDENTIFIER = Pattern.compile("[0-9A-Za-z.-]+");
    private static final Pattern NUMBER = Pattern.compile("[+-]?\\d{1,18}");
    private static final Pattern WHOLE_NUMBER = Pattern.compile("\\d{1,18}");

    /**
     * Parses a version.
     *
     * @throws IllegalArgumentException with Go's message, if the version is malformed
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

    /**
     * Returns whether a store of this version may join: it must be newer than the cluster version,
     * or have the same major and minor version.
     */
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

    /**
     * Compares as in semver: a release follows its pre-releases, and numeric identifiers precede
     * alphanumeric ones.
     */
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
