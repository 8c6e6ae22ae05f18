package org.pdtoolkit.pdapi.grpc.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.kv.group.Member;

class NewVotersTest {
    private List<Member> members = List.of(member(1, false));
    private boolean tidbRuns = true;
    private long now = -5_000;
    private final NewVoters voters =
            new NewVoters(
                    1, () -> members, () -> CompletableFuture.completedFuture(tidbRuns), () -> now);

    private static Member member(long id, boolean learner) {
        return new Member(id, "pd" + id, List.of(), List.of("http://pd" + id), learner);
    }

    private long neededAfter(long millis, Member... current) {
        voters.tick();
        now += millis;
        members = List.of(current);
        voters.tick();
        return voters.neededMillis();
    }

    @Test
    void theOldMemberIsNeededForAMinuteAfterTheFirstPromotion() {
        assertEquals(0, neededAfter(0, member(1, false), member(2, true)));
        assertEquals(65_000, neededAfter(100_000, member(1, false), member(2, false)));
        assertEquals(25_000, neededAfter(40_000, member(2, false), member(3, false)));
        assertEquals(0, neededAfter(25_000, member(2, false), member(3, false)));
        assertEquals(Map.of(3L, 40_000L), voters.millisUntilKnown());
    }

    @Test
    void itIsNotNeededBesideAnOlderVoter() {
        members = List.of(member(1, false), member(2, false));
        assertEquals(0, neededAfter(0, member(2, false), member(3, false)));
    }

    @Test
    void itIsNotNeededWithoutATidb() {
        tidbRuns = false;
        assertEquals(0, neededAfter(0, member(2, false)));
    }
}
