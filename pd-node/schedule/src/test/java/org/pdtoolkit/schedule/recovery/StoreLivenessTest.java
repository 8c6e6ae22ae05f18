package org.pdtoolkit.schedule.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

class StoreLivenessTest {
    /** Stores 4 and 5 have failed. */
    private final StoreLiveness survivors =
            new StoreLiveness(Set.of(4L, 5L), Set.of(1L, 2L, 3L), false);

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    REGION              | ELECTS | WITHOUT
                    {1*,2,4}            | true   |
                    {1*,4,5}            | false  | 4 5
                    {1*,4}              | false  | 4
                    {1*,2,4,5}          | false  | 4 5
                    # failed learners do not vote, but are listed too
                    {1L,2L,4*}          | false  | 4
                    {1*,2,3,4L,5L}      | true   |
                    # both halves of a joint state need a quorum
                    {1*,2I,3I,4D,5D}    | false  |
                    {1*,2D,3D,4I,5I}    | false  | 4 5
                    {1*,2,3I,4D}        | true   |
                    """)
    void aRegionCanElectWithALiveMajority(String peers, boolean elects, String without) {
        Region region = Fixture.region(1, peers);
        assertEquals(elects, survivors.canElect(region));
        assertEquals(without == null ? "" : without, stores(survivors.lostOf(region, List.of())));
    }

    private static String stores(List<Peer> peers) {
        return peers.stream().map(p -> "" + p.storeId()).collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({"false, ''", "true, 4 6"})
    void autoDetectTreatsUnknownStoresAsFailed(boolean guess, String lost) {
        StoreLiveness some = new StoreLiveness(Set.of(4L), Set.of(1L), guess);
        assertEquals(lost, stores(some.lostOf(Fixture.region(1, "{1*,4,6}"), List.of())).trim());
    }
}
