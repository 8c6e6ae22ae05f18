package org.pdtoolkit.ctl.command.recover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.replication.DrState;
import org.pdtoolkit.schedule.replication.DrStatus;
import org.pdtoolkit.schedule.replication.DrZones;
import org.pdtoolkit.schedule.replication.SiteReplication;

/** Stores 1 to 3 are in the primary site, and 4 and 5 in the other. Each digit is a store. */
class SiteStepsTest {
    @ParameterizedTest
    @CsvSource({
        "SYNC, 12345, 123, false",
        "ASYNC_WAIT, 12345, 123, false",
        "ASYNC, 12345, 123, true",
        "SYNC_RECOVER, 12345, 123, true",
        "SYNC, 12345, 1234, true",
        "SYNC, 123, 12, true",
        "ASYNC, 12345, 45, false"
    })
    void commitsSurviveIfTheLostStoresCouldNotCommitAlone(
            DrState state, String voters, String dead, boolean mayLack) {
        SiteReplication mode =
                new SiteReplication(
                        true,
                        new DrZones("site", "east", "west", 0, 0),
                        new DrStatus(state, 1, 0, List.of()),
                        Set.of());
        List<Peer> peers =
                voters.chars()
                        .map(digit -> digit - '0')
                        .mapToObj(id -> Peer.voter(id, id))
                        .toList();

        assertEquals(
                mayLack,
                SiteSteps.mayLackCommits(
                        mode,
                        peers,
                        id -> id <= 3 ? "east" : "west",
                        id -> dead.contains(Long.toString(id))));
    }
}
