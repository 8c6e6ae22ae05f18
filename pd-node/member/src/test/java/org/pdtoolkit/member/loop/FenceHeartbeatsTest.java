package org.pdtoolkit.member.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.kv.group.Fence;
import org.pdtoolkit.member.fence.FenceHeartbeats;
import org.pdtoolkit.member.fence.VoterPromise;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.raft.ConfState;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.raft.Role;

/** Tests the quorum deadline of member 1, with a manual clock. */
class FenceHeartbeatsTest {
    private static final long TERM = 7;
    private static final long FENCE = 712_000_000;

    private final List<Message> sent = new ArrayList<>();
    private final GroupState state = new GroupState();
    private final VoterPromise promise = new VoterPromise(FENCE, 0);
    private long now;
    private int reopened;

    private final FenceHeartbeats fence =
            new FenceHeartbeats(
                    new NodeContext(
                            new RuntimeOptions(100, 1, 10, true, true, 0, 0, 0, 0, null, 0, null),
                            stub(Environment.class, arguments -> now),
                            null,
                            null,
                            null,
                            null),
                    1,
                    state,
                    stub(PeerNetwork.class, arguments -> sent.add((Message) arguments[0])),
                    promise,
                    () -> reopened++);

    /** Implements an interface of which only one method is called. */
    private static <T> T stub(Class<T> type, Function<Object[], Object> method) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, called, arguments) -> method.apply(arguments)));
    }

    private static ConfState voters(Long... ids) {
        return ConfState.ofVoters(List.of(ids));
    }

    private void lead(ConfState members) {
        state.softState(new GroupState.SoftState(1, Role.LEADER, TERM), now);
        state.diskDeadlineNanos(Long.MAX_VALUE);
        fence.open(TERM, members, now);
    }

    private Message heartbeatAt(long nanos) {
        now = nanos;
        fence.send();
        return sent.getLast();
    }

    private void acknowledge(Message heartbeat, long from, long term) {
        now += 5;
        fence.receive(
                Message.builder(MessageType.HEARTBEAT_RESP)
                        .from(from)
                        .to(1)
                        .term(term)
                        .context(heartbeat.context())
                        .build(),
                true);
    }

    @Test
    void aLongerPromiseCountsOnlyForLaterHeartbeats() {
        fence.setPromise(2, 100);
        lead(voters(1L, 2L, 3L, 4L, 5L));
        Message earlier = heartbeatAt(100);
        acknowledge(earlier, 2, TERM);
        fence.setPromise(2, 5_000);
        acknowledge(earlier, 3, TERM);
        assertEquals(100 + 100_000_000, state.fence().deadlineNanos());
        Message later = heartbeatAt(200);
        acknowledge(later, 2, TERM);
        acknowledge(later, 3, TERM);
        assertEquals(200 + FENCE, state.fence().deadlineNanos());
    }

    @Test
    void theDeadlineCountsFromSendingWhatAMajorityOfVotersAcknowledged() {
        lead(voters(1L, 2L, 3L, 4L));
        Message first = heartbeatAt(100);
        Message second = heartbeatAt(200);
        acknowledge(second, 2, TERM);
        acknowledge(second, 2, TERM);
        acknowledge(second, 9, TERM);
        acknowledge(second, 3, TERM - 1);
        assertEquals(FENCE, state.fence().deadlineNanos());
        acknowledge(first, 3, TERM);
        assertEquals(100 + FENCE, state.fence().deadlineNanos());
        acknowledge(second, 4, TERM);
        acknowledge(first, 4, TERM);
        assertEquals(200 + FENCE, state.fence().deadlineNanos());
    }

    @Test
    void aJointConfigurationNeedsBothMajorities() {
        lead(new ConfState(List.of(1L, 2L), List.of(1L, 3L), List.of(), List.of(), true));
        Message heartbeat = heartbeatAt(100);
        acknowledge(heartbeat, 2, TERM);
        assertEquals(FENCE, state.fence().deadlineNanos());
        acknowledge(heartbeat, 3, TERM);
        assertEquals(100 + FENCE, state.fence().deadlineNanos());
    }

    @Test
    void theListenerRunsWhenAQuorumRespondsAfterTheDeadline() {
        lead(voters(1L, 2L));
        Message early = heartbeatAt(100);
        Message late = heartbeatAt(3 * FENCE);
        acknowledge(early, 2, TERM);
        assertEquals(0, reopened);
        acknowledge(late, 2, TERM);
        acknowledge(heartbeatAt(3 * FENCE + 100), 2, TERM);
        assertEquals(1, reopened);
    }

    @Test
    void aLateResponseDoesNotOpenAClosedFence() {
        lead(voters(1L, 2L));
        Message heartbeat = heartbeatAt(100);
        state.fence(Fence.CLOSED);
        acknowledge(heartbeat, 2, TERM);
        fence.onMembersChanged(voters(1L));
        assertEquals(Long.MIN_VALUE, state.fence().deadlineNanos());
    }

    @Test
    void theOnlyVoterHasNoDeadlineUntilASecondIsAdded() {
        lead(voters(1L));
        fence.onMembersChanged(
                new ConfState(List.of(1L), List.of(), List.of(2L), List.of(), false));
        assertEquals(Long.MAX_VALUE, state.fence().deadlineNanos());
        now = 1_000;
        fence.setPromise(2, 300);
        fence.onMembersChanged(voters(1L, 2L));
        assertEquals(1_000 + 300_000_000, state.fence().deadlineNanos());
        fence.onMembersChanged(voters(1L));
        assertEquals(Long.MAX_VALUE, state.fence().deadlineNanos());
    }

    @Test
    void aFollowerPromisesBeforeItRespondsAndOnlyWhileItWorks() {
        lead(voters(1L, 2L));
        Message heartbeat = heartbeatAt(100).toBuilder().from(2).to(1).build();
        sent.clear();
        assertFalse(fence.receive(heartbeat, true), "the core has not accepted this leader");
        promise.follow(2, TERM, 0);
        assertFalse(fence.receive(heartbeat, false));
        assertEquals(List.of(), sent);
        assertTrue(fence.receive(heartbeat, true));
        assertEquals(100 + FENCE, promise.endNanos());
        assertTrue(FenceHeartbeats.matches(sent.get(0)));
    }
}
