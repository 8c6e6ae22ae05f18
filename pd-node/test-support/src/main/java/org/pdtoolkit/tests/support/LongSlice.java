package org.pdtoolkit.tests.support;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Selects a tenth of the tests tagged "long" for {@code scripts/test --slice N}, so that ten
 * consecutive numbers run them all. Does nothing unless the system property {@code test.slice.only}
 * is set, and {@code test.slice} has the number. That property alone only selects fresh {@link
 * Seeds}.
 */
public final class LongSlice implements PostDiscoveryFilter {
    static final int SLICES = 10;
    private static final TestTag LONG = TestTag.create("long");

    /** The tag of a long test that every slice runs, each with its {@link #share} of the cases. */
    public static final String SHARED = "shared-by-slices";

    private final Optional<Long> slice;

    public LongSlice() {
        this(slice());
    }

    LongSlice(Optional<Long> slice) {
        this.slice = slice;
    }

    /** Returns the number of the running slice, or nothing in any other run. */
    private static Optional<Long> slice() {
        return Boolean.getBoolean("test.slice.only") ? Seeds.round() : Optional.empty();
    }

    /** Returns the running slice's tenth of at least ten cases, or all of them in any other run. */
    public static <T> List<T> share(List<T> cases) {
        return share(cases, slice());
    }

    static <T> List<T> share(List<T> cases, Optional<Long> slice) {
        return IntStream.range(0, cases.size())
                .filter(index -> slice.map(number -> (index - number) % SLICES == 0).orElse(true))
                .mapToObj(cases::get)
                .toList();
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (slice.isEmpty() || !(test.getSource().orElse(null) instanceof MethodSource method)) {
            return FilterResult.included("not a test of a slice");
        }
        if (!test.getTags().contains(LONG)) {
            return FilterResult.excluded("not a long test");
        }
        if (test.getTags().contains(TestTag.create(SHARED))) {
            return FilterResult.included("every slice runs a share of its cases");
        }
        // The tests of a long class stay together, because they may share a costly set-up.
        boolean wholeClass = test.getParent().orElseThrow().getTags().contains(LONG);
        String name = method.getClassName() + (wholeClass ? "" : "#" + method.getMethodName());
        return FilterResult.includedIf(Math.floorMod(name.hashCode() - slice.get(), SLICES) == 0);
    }
}
