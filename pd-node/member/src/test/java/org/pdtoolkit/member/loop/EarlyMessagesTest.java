package org.pdtoolkit.member.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.raft.Role;

class EarlyMessagesTest {
    @ParameterizedTest
    @CsvSource({
        "LEADER, APP, false, true",
        "LEADER, HEARTBEAT, false, true",
        "LEADER, TIMEOUT_NOW, true, false",
        "CANDIDATE, VOTE, true, true",
        "CANDIDATE, VOTE, false, false",
        "CANDIDATE, VOTE_RESP, true, false",
        "FOLLOWER, APP_RESP, true, false",
        "FOLLOWER, VOTE_RESP, true, false",
    })
    void onlySafeMessagesAreSentBeforeTheDiskWrite(
            Role role, MessageType type, boolean logWritten, boolean early) {
        assertEquals(early, EarlyMessages.maySendEarly(role, type, logWritten));
    }
}
