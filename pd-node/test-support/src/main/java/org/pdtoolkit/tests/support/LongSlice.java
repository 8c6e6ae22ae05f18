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
 * Selects a tenth of the tests tagged "long" by the number of a commit, so that ten consecutive
 * commits run them all. Does nothing unless the system property {@code test.slice} has that number.
 * With {@code test.slice.only}, the tests without the tag are left out too.
 */
public final class LongSlice implements PostDiscoveryFilter {
    static final int SLICES = 10;
    private static final TestTag LONG = TestTag.create("long");

    /** The tag of a long test that every slice runs, each with its {@link #share} of the cases. */
    public static final String SHARED = "shared-by-slices";

    private final Optional<Long> commit;
    private final boolean only;

    public LongSlice() {
        this(commit(), Boolean.getBoolean("test.slice.only"));
    }

    LongSlice(Optional<Long> commit, boolean only) {
        this.commit = commit;
        this.only = only;
    }

    /** Returns the number of the commit whose slice is running, or nothing in any other run. */
    static Optional<Long> commit() {
        return Optional.ofNullable(Long.getLong("test.slice"));
    }

    /** Returns the running slice's tenth of at least ten cases, or all of them in any other run. */
    public static <T> List<T> share(List<T> cases) {
        return share(cases, commit());
    }

    static <T> List<T> share(List<T> cases, Optional<Long> commit) {
        return IntStream.range(0, cases.size())
                .filter(index -> commit.map(number -> (index - number) % SLICES == 0).orElse(true))
                .mapToObj(cases::get)
                .toList();
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (commit.isEmpty() || !(test.getSource().orElse(null) instanceof MethodSource method)) {
            return FilterResult.included("not a test of a slice");
        }
        if (!test.getTags().contains(LONG)) {
            return FilterResult.includedIf(!only);
        }
        if (test.getTags().contains(TestTag.create(SHARED))) {
            return FilterResult.included("every slice runs a share of its cases");
        }
        // The tests of a long class stay together, because they may share a costly set-up.
        boolean wholeClass = test.getParent().orElseThrow().getTags().contains(LONG);
        String name = method.getClassName() + (wholeClass ? "" : "#" + method.getMethodName());
        return FilterResult.includedIf(Math.floorMod(name.hashCode() - commit.get(), SLICES) == 0);
    }
}
