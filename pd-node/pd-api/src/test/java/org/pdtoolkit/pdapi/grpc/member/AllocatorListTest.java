package org.pdtoolkit.pdapi.grpc.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.kv.group.Member;

/** Tests the allocators that {@code GetMembers} lists. */
class AllocatorListTest {
    private static Member member(long id, String... clientUrls) {
        return new Member(id, "pd" + id, List.of("http://p:" + id), List.of(clientUrls), false);
    }

    @Test
    void everyDatacentreHasAUrlEvenWithoutAHolder() {
        Member first = member(1, "http://c:1");
        Member second = member(2, "http://c:2");
        Member unpublished = member(3);

        assertEquals(
                Map.of("held elsewhere", second, "free", second, "starting", first),
                MemberCalls.allocators(
                        Map.of(
                                "held elsewhere", Optional.of(second),
                                "free", Optional.empty(),
                                "starting", Optional.of(unpublished)),
                        Map.of(1L, "held elsewhere", 2L, "free", 3L, "starting"),
                        List.of(first, second, unpublished)));
    }
}
