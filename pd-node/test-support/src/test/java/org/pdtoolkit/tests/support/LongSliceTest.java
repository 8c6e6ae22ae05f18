package org.pdtoolkit.tests.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class LongSliceTest {
    /** Only discovered, never run. */
    interface Mixed {
        @Test
        default void ordinary() {}

        @Test
        @Tag("long")
        default void first() {}

        @Tag("long")
        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        default void second(int value) {}
    }

    static class Inherits implements Mixed {}

    @Tag("long")
    static class Whole implements Mixed {}

    static class Shared {
        @Test
        @Tag("long")
        @Tag(LongSlice.SHARED)
        void cases() {}
    }

    private static List<String> selected(Class<?> tests, Optional<Long> slice) {
        LauncherConfig config =
                LauncherConfig.builder()
                        .enablePostDiscoveryFilterAutoRegistration(false)
                        .addPostDiscoveryFilters(new LongSlice(slice))
                        .build();
        TestPlan plan =
                LauncherFactory.create(config)
                        .discover(
                                LauncherDiscoveryRequestBuilder.request()
                                        .selectors(DiscoverySelectors.selectClass(tests))
                                        .build());
        return plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .flatMap(test -> test.getSource().stream())
                .filter(MethodSource.class::isInstance)
                .map(source -> ((MethodSource) source).getMethodName())
                .sorted()
                .toList();
    }

    private static List<List<String>> tenSlices(Class<?> tests, long first) {
        return LongStream.range(first, first + LongSlice.SLICES)
                .mapToObj(slice -> selected(tests, Optional.of(slice)))
                .filter(names -> !names.isEmpty())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_237})
    void anyTenSlicesRunEachLongTestOnce(long first) {
        assertEquals(
                List.of("first", "second"),
                tenSlices(Inherits.class, first).stream().flatMap(List::stream).sorted().toList());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_237})
    void anyTenSlicesRunEachCaseOfASharedTestOnce(long first) {
        List<Integer> cases = IntStream.range(0, 11).boxed().toList();
        assertEquals(LongSlice.SLICES, tenSlices(Shared.class, first).size());
        assertEquals(
                cases,
                LongStream.range(first, first + LongSlice.SLICES)
                        .boxed()
                        .flatMap(slice -> LongSlice.share(cases, Optional.of(slice)).stream())
                        .sorted()
                        .toList());
        assertEquals(cases, LongSlice.share(cases, Optional.empty()));
    }

    @Test
    void theTestsOfALongClassStayTogether() {
        assertEquals(List.of(List.of("first", "ordinary", "second")), tenSlices(Whole.class, 5));
    }

    @Test
    void withoutASliceNothingIsLeftOut() {
        assertEquals(
                List.of("first", "ordinary", "second"), selected(Inherits.class, Optional.empty()));
    }

    @Test
    void junitFindsTheFilter() {
        assertTrue(
                ServiceLoader.load(PostDiscoveryFilter.class).stream()
                        .anyMatch(filter -> filter.type() == LongSlice.class));
    }

    @Test
    void noTwoSlicesShareASeed() {
        Seeds full = Seeds.of(1_000_000, 2_000, Optional.empty());
        Seeds earlier = Seeds.of(1_000_000, 2_000, Optional.of(0L));
        Seeds later = Seeds.of(1_000_000, 2_000, Optional.of(1L));

        assertEquals(new Seeds(1_000_000, 2_000, false), full);
        assertTrue(full.end() <= earlier.first() && earlier.count() > 0, earlier.toString());
        assertEquals(earlier.end(), later.first());
    }
}
