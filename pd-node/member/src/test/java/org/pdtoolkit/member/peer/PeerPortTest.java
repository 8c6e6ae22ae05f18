package org.pdtoolkit.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.group.EntryProof;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.member.group.Lineage;
import org.pdtoolkit.member.peer.PeerFrame.Stream;
import org.pdtoolkit.member.peer.PeerFrame.Type;
import org.pdtoolkit.member.peer.PeerTransport.Timeouts;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.tests.support.Await;

/** Tests how the peer port of member 1 handles valid and invalid incoming connections. */
class PeerPortTest {
    private static final Timeouts LONG = new Timeouts(60_000, 10_000, 10_000);
    private static final int HANDSHAKE_MILLIS = 1_500;

    private TestPeer peer;

    @BeforeEach
    void listen() {
        peer = new TestPeer(1, LONG, 1L, 2L, 3L);
    }

    @AfterEach
    void stop() {
        peer.close();
    }

    private RawPeer call() throws IOException {
        return new RawPeer(peer.address());
    }

    private static Message heartbeat(long from, long to) {
        return Message.builder(MessageType.HEARTBEAT).from(from).to(to).term(3).build();
    }

    /** Asserts that the port still serves a valid connection. */
    private void assertStillServes() throws Exception {
        peer.assertNoMessage();
        try (RawPeer honest = call()) {
            honest.hello(Stream.CONTROL, 2, 1).queue(heartbeat(2, 1)).flush().expect(Type.WELCOME);
            assertEquals(heartbeat(2, 1), TestPeer.next(peer.messages));
        }
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    CLUSTER | FROM | TO | REFUSAL
                    1       | 2    | 1  | WRONG_CLUSTER
                    0       | 2    | 3  | WRONG_MEMBER
                    0       | 4    | 1  | REMOVED
                    0       | 2    | 1  |
                    """)
    void refusesStrangersAndSaysWhy(long cluster, long from, long to, Refusal refusal)
            throws Exception {
        peer.stamp = HistoryStamp.of(Lineage.upgraded(TestPeer.CLUSTER, 9), 9);
        peer.removed.add(4L);
        Hello hello =
                new Hello(Stream.CONTROL, TestPeer.CLUSTER + cluster, 0, from, to, 100, List.of());
        try (RawPeer caller = call()) {
            caller.preface().queue(RawPeer.frame(Type.HELLO, hello::encode)).flush();
            RawPeer.ReceivedFrame answer = caller.answer();
            if (refusal == null) {
                assertEquals(Type.WELCOME, answer.type());
                return;
            }
            assertEquals(Type.REFUSED, answer.type());
            byte[] payload = answer.payload();
            assertEquals(refusal.ordinal(), payload[0]);
            assertEquals(
                    peer.stamp,
                    HistoryStamp.decode(Arrays.copyOfRange(payload, 1, payload.length)));
            if (refusal != Refusal.REMOVED) {
                // The acceptor waits for one more frame, which may be the caller's history.
                caller.queue(heartbeat(from, to)).flush();
            }
            caller.expectClosed();
            assertEquals(List.of(), List.copyOf(peer.messages));
        }
        assertStillServes();
    }

    @Test
    void aCallerWithoutALineageIsHungUpOn() throws Exception {
        Hello hello = new Hello(Stream.CONTROL, TestPeer.CLUSTER, 0, 2, 1, 100, List.of());
        try (RawPeer caller = call()) {
            caller.preface().queue(RawPeer.frame(Type.HELLO, hello::encode));
            caller.queue(heartbeat(2, 1)).flush().expect(Type.WELCOME).expectClosed();
        }
        assertStillServes();
    }

    @Test
    void upgradedDataOfAnotherPdClusterIsRefusedBeforeItsFirstMessage() throws Exception {
        peer.stamp = HistoryStamp.of(Lineage.upgraded(TestPeer.CLUSTER, 9), 9);
        Hello hello = new Hello(Stream.CONTROL, TestPeer.CLUSTER, 8, 2, 1, 100, List.of());
        try (RawPeer caller = call()) {
            caller.preface().queue(RawPeer.frame(Type.HELLO, hello::encode));
            caller.queue(HistoryStamp.of(Lineage.upgraded(TestPeer.CLUSTER, 8), 8));
            caller.queue(heartbeat(2, 1)).flush().expect(Type.WELCOME).expect(Type.REFUSED);
        }
        assertEquals(Refusal.WRONG_DATA, peer.foreign.remove().reason());
        assertStillServes();
    }

    @Test
    void anOpenConnectionIsCheckedAgainWhenAHistoryHasBegun() throws Exception {
        peer.stamp = HistoryStamp.of(Lineage.NONE.begin(1, 0, 2), 0);
        Hello hello = new Hello(Stream.CONTROL, TestPeer.CLUSTER, 0, 2, 1, 100, List.of());
        try (RawPeer caller = call()) {
            caller.preface().queue(RawPeer.frame(Type.HELLO, hello::encode)).flush();
            caller.expect(Type.WELCOME);
            for (Lineage lineage : List.of(Lineage.NONE, Lineage.NONE.begin(2, 0, 2))) {
                caller.queue(HistoryStamp.of(lineage, 0)).flush();
            }
            caller.expect(Type.REFUSED);
        }
        assertEquals(2, peer.foreign.remove().stamp().lineage().id());
    }

    @Test
    void framesAfterARejectionAreIgnored() throws Exception {
        peer.removed.add(4L);
        try (RawPeer caller = call()) {
            caller.hello(Stream.CONTROL, 4, 1);
            Hello good = new Hello(Stream.CONTROL, TestPeer.CLUSTER, 0, 2, 1, 100, List.of());
            caller.queue(RawPeer.frame(Type.HELLO, good::encode)).queue(heartbeat(2, 1)).flush();
            caller.expect(Type.REFUSED).expectClosed();
        }
        assertStillServes();
    }

    @Test
    void garbageEndsTheConnection() throws Exception {
        SplittableRandom random = new SplittableRandom(11);
        for (int i = 0; i < 100; i++) {
            byte[] garbage = new byte[1 + random.nextInt(200)];
            random.nextBytes(garbage);
            // Start some inputs with the first bytes of the real protocol preface.
            int good = random.nextInt(Math.min(garbage.length, PeerFrame.PREFACE.length));
            System.arraycopy(PeerFrame.PREFACE, 0, garbage, 0, good);
            garbage[good] = (byte) (PeerFrame.PREFACE[good] ^ 0x40);
            try (RawPeer caller = call()) {
                caller.queue(garbage).flush().expectClosed();
            }
        }
        assertStillServes();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /health HTTP/1.1\r\nHost: a\r\n\r\n",
                "POST /v3/kv/put HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}",
                "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
            })
    void anHttpClientIsToldWhereItIs(String request) throws Exception {
        try (RawPeer caller = call()) {
            caller.queue(request.getBytes(StandardCharsets.US_ASCII)).flush();
            String answer = new String(caller.untilClosed(), StandardCharsets.US_ASCII);
            assertTrue(answer.startsWith("HTTP/1.1 421 "), answer);
            assertTrue(answer.contains("client-urls"), answer);
            assertEquals(answer.indexOf("HTTP/1.1"), answer.lastIndexOf("HTTP/1.1"), answer);
        }
        assertStillServes();
    }

    @Test
    void everyDamagedByteOfAFrameEndsTheConnection() throws Exception {
        byte[] frame =
                RawPeer.frame(Type.MESSAGE, out -> MessageCodec.encode(heartbeat(2, 1), out));
        // Skip the four length bytes, which are tested separately: a larger length makes the
        // decoder wait.
        for (int at = Integer.BYTES; at < frame.length; at++) {
            byte[] damaged = frame.clone();
            damaged[at] ^= 0x10;
            try (RawPeer caller = call()) {
                caller.hello(Stream.CONTROL, 2, 1).queue(damaged).queue(heartbeat(2, 1)).flush();
                caller.expect(Type.WELCOME).expectClosed();
            }
        }
        assertStillServes();
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    LENGTH      | TYPE
                    167772161   | 3
                    2147483647  | 3
                    -1          | 3
                    -2147483648 | 3
                    0           | 8
                    0           | 255
                    """)
    void anInvalidHeaderClosesTheConnectionBeforeItsPayload(int length, int type) throws Exception {
        try (RawPeer caller = call()) {
            caller.hello(Stream.CONTROL, 2, 1).queue(RawPeer.header(length, type, 0)).flush();
            caller.expect(Type.WELCOME).expectClosed();
        }
        assertStillServes();
    }

    /**
     * The first frame must be no larger than a HELLO. Otherwise an unidentified client could make
     * the member buffer 32 MiB per connection.
     */
    @Test
    void theFirstFrameIsNoLargerThanAHello() throws Exception {
        try (RawPeer caller = call()) {
            int length = Hello.BYTES_MAX + 1;
            caller.preface().queue(RawPeer.header(length, Type.HELLO.ordinal(), 0)).flush();
            caller.expectClosed();
        }
        assertStillServes();
    }

    @ParameterizedTest
    @EnumSource(value = Type.class, mode = EnumSource.Mode.EXCLUDE, names = "HELLO")
    void theFirstFrameIsAHello(Type type) throws Exception {
        try (RawPeer caller = call()) {
            Hello good = new Hello(Stream.CONTROL, TestPeer.CLUSTER, 0, 2, 1, 100, List.of());
            caller.preface().queue(type).queue(RawPeer.frame(Type.HELLO, good::encode));
            caller.queue(heartbeat(2, 1)).flush().expectClosed();
        }
        assertStillServes();
    }

    @ParameterizedTest
    @EnumSource(
            value = Type.class,
            mode = EnumSource.Mode.EXCLUDE,
            names = {"MESSAGE", "ALIVE"})
    void aMessageStreamCarriesMessagesOnly(Type type) throws Exception {
        try (RawPeer caller = call()) {
            caller.hello(Stream.BULK, 2, 1).queue(type).queue(heartbeat(2, 1)).flush();
            caller.expect(Type.WELCOME).expectClosed();
        }
        assertStillServes();
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    TYPE            | FROM | TO | DELIVERED
                    HEARTBEAT       | 2    | 1  | true
                    HEARTBEAT       | 3    | 1  | false
                    VOTE            | 3    | 1  | false
                    VOTE_RESP       | 3    | 1  | false
                    APP             | 3    | 1  | false
                    HEARTBEAT       | 2    | 3  | false
                    # forwarded ones keep their first sender
                    READ_INDEX      | 3    | 1  | true
                    PROP            | 3    | 1  | true
                    TRANSFER_LEADER | 3    | 1  | true
                    READ_INDEX      | 4    | 1  | false
                    PROP            | 3    | 2  | false
                    """)
    void theSenderAndReceiverOfAMessageAreValidated(
            MessageType type, long from, long to, boolean delivered) throws Exception {
        Message message = Message.builder(type).from(from).to(to).term(3).build();
        try (RawPeer caller = call()) {
            caller.hello(Stream.CONTROL, 2, 1).queue(message).queue(heartbeat(2, 1)).flush();
            caller.expect(Type.WELCOME);
            if (delivered) {
                assertEquals(message, TestPeer.next(peer.messages));
                assertEquals(heartbeat(2, 1), TestPeer.next(peer.messages));
            } else {
                caller.expectClosed();
            }
        }
        assertStillServes();
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "a trickle"})
    void aConnectionWithoutAHelloTimesOut(String what) throws Exception {
        long started = System.nanoTime();
        try (TestPeer impatient =
                        new TestPeer(1, new Timeouts(HANDSHAKE_MILLIS, 1_000, 10_000), 1L, 2L);
                RawPeer greeted = new RawPeer(impatient.address());
                RawPeer silent = new RawPeer(impatient.address())) {
            greeted.hello(Stream.CONTROL, 2, 1).flush().expect(Type.WELCOME);
            if (what.equals("nothing")) {
                silent.expectClosed();
            } else {
                silent.preface();
                byte[] header = RawPeer.header(Hello.BYTES_MAX, Type.HELLO.ordinal(), 0);
                silent.queue(header).flush();
                silent.expectClosed();
            }
            long took = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started);
            assertTrue(took >= HANDSHAKE_MILLIS - 1, "hung up after " + took + " ms");
            // The connection that sent its HELLO stays open beyond the handshake timeout.
            greeted.queue(heartbeat(2, 1)).flush();
            assertEquals(heartbeat(2, 1), TestPeer.next(impatient.messages));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aProbeTellsWhetherTheCallerHasPublishedItself(boolean published) throws Exception {
        if (published) {
            peer.published.add(2L);
        } else {
            peer.published.add(3L);
        }
        try (TestPeer asking = new TestPeer(2, LONG, 1L, 2L)) {
            assertEquals(published, asking.transport.probe(peer.url(), 1, 5_000).published());
        }
    }

    @Test
    void aProbeAndEveryMessageCarryTheLastCommittedEntry() throws Exception {
        peer.committed = new EntryProof(9, 4, -5, 6, false);
        peer.led = true;
        try (TestPeer asking = new TestPeer(2, LONG, 1L, 2L)) {
            Handshake.Reply reply = asking.transport.probe(peer.url(), 1, 5_000);
            assertEquals(peer.committed, reply.committed());
            assertTrue(reply.led());

            asking.committed = new EntryProof(Long.MAX_VALUE, 7, 8, 0, true);
            asking.transport.addPeer(1, List.of(peer.url()));
            Await.until("the link", () -> asking.transport.connectedMillis(1) >= 0);
            asking.transport.sendNow(heartbeat(2, 1));
            assertEquals(heartbeat(2, 1), TestPeer.next(peer.messages));
            assertEquals(asking.committed, peer.lastProof);
        }
    }

    @Test
    void aMessageOfThePreviousReleaseHasNoProof() throws Exception {
        try (RawPeer caller = call()) {
            caller.hello(Stream.CONTROL, 2, 1).queue(heartbeat(2, 1)).flush();
            assertEquals(heartbeat(2, 1), TestPeer.next(peer.messages));
            assertEquals(EntryProof.NONE, peer.lastProof);
        }
    }

    @Test
    void aRefusedCallerStillNamesItsHistory() throws Exception {
        try (TestPeer asking = new TestPeer(2, LONG, 2L, 3L)) {
            asking.transport.addPeer(3, List.of(peer.url()));
            ForeignPeer caller = TestPeer.next(peer.refusedCallers);
            assertEquals(Refusal.WRONG_MEMBER, caller.reason());
            assertEquals(asking.stamp(), caller.stamp());
        }
    }

    @Test
    void aProbeOfAnotherMemberOrOfNobodyFails() throws Exception {
        try (TestPeer asking = new TestPeer(2, LONG, 1L, 2L)) {
            IOException refused =
                    assertThrows(
                            IOException.class, () -> asking.transport.probe(peer.url(), 3, 5_000));
            assertTrue(
                    refused.getMessage().contains("has a different member id"),
                    refused.getMessage());
            peer.close();
            assertThrows(IOException.class, () -> asking.transport.probe(peer.url(), 1, 5_000));
        }
    }

    @Test
    void aProbeEndsWithItsAnswer() throws Exception {
        try (RawPeer caller = call()) {
            caller.hello(Stream.PROBE, 2, 1).queue(heartbeat(2, 1)).flush();
            caller.expect(Type.WELCOME).expectClosed();
        }
        assertStillServes();
    }

    @Test
    void servesAThousandConnectionsAndHangsUpOnMore() throws Exception {
        List<RawPeer> callers = new ArrayList<>();
        try {
            for (int i = 0; i < 1_000; i++) {
                callers.add(call());
            }
            RawPeer last = callers.getLast();
            last.hello(Stream.CONTROL, 2, 1).flush().expect(Type.WELCOME);
            try (RawPeer tooMany = call()) {
                tooMany.expectClosed();
            }
            callers.get(0).close();
            awaitRoom();
        } finally {
            for (RawPeer caller : callers) {
                caller.close();
            }
        }
    }

    private void awaitRoom() {
        Await.success(
                "room after a connection has ended",
                () -> {
                    try (RawPeer caller = call()) {
                        return caller.hello(Stream.CONTROL, 2, 1).flush().expect(Type.WELCOME);
                    }
                },
                e -> e instanceof EOFException || e instanceof SocketException);
    }

    @Test
    void theMembersAreListedForWhoWantsToJoin() throws Exception {
        peer.list =
                List.of(
                        new Member(-1, "m1", List.of("http://a:1"), List.of("http://a:2"), false),
                        new Member(7, "", List.of("http://b:1", "http://b:2"), List.of(), true));
        PeerHttpClient.Listing listing = PeerHttpClient.members(peer.url(), null, 10_000);
        assertEquals(TestPeer.CLUSTER, listing.clusterId());
        assertEquals(peer.list, listing.members());
        try (RawPeer caller = call()) {
            String request = "GET /members HTTP/1.1\r\nHost: a\r\n\r\n";
            caller.queue(request.getBytes(StandardCharsets.US_ASCII)).flush();
            String answer = new String(caller.untilClosed(), StandardCharsets.US_ASCII);
            assertTrue(answer.startsWith("HTTP/1.1 200 "), answer);
            assertTrue(answer.contains("{\"id\":18446744073709551615,\"peerURLs\":"), answer);
        }
        assertStillServes();
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /members", "GET /version", "POST /members/promote/7"})
    void aWebPageIsRefused(String line) throws Exception {
        try (RawPeer caller = call()) {
            String request = line + " HTTP/1.1\r\nOrigin: https://news.test\r\n\r\n";
            caller.queue(request.getBytes(StandardCharsets.US_ASCII)).flush();
            String answer = new String(caller.untilClosed(), StandardCharsets.US_ASCII);
            assertTrue(answer.startsWith("HTTP/1.1 403 "), answer);
        }
    }

    @Test
    void theVersionIsTold() throws Exception {
        try (RawPeer caller = call()) {
            caller.queue("GET /version HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII))
                    .flush();
            String answer = new String(caller.untilClosed(), StandardCharsets.US_ASCII);
            assertTrue(answer.contains("\"etcdserver\":\""), answer);
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = KvError.class,
            names = {"NOT_LEADER", "LEARNER_NOT_READY", "MEMBER_NOT_FOUND"})
    void aPromotionIsAnsweredWithTheLeadersOwnError(KvError error) {
        peer.promotion = learner -> CompletableFuture.failedFuture(new KvException(error));
        List<URI> urls = List.of(peer.url());
        KvException refused =
                assertThrows(KvException.class, () -> PeerHttpClient.promote(urls, 7, null));
        assertEquals(error, refused.error());
    }

    @Test
    void aPromotionReachesTheLeader() {
        List<Long> promoted = new ArrayList<>();
        peer.promotion =
                learner -> {
                    promoted.add(learner);
                    return CompletableFuture.completedFuture(List.of());
                };
        PeerHttpClient.promote(List.of(peer.url()), -7, null);
        assertEquals(List.of(-7L), promoted);
    }

    /**
     * A peer that is not in the local member list must be accepted: the list may be out of date,
     * and that peer may be the leader.
     */
    @Test
    void anUnknownPeerOfThisClusterIsAccepted() throws Exception {
        try (TestPeer stranger = new TestPeer(9, LONG, 1L)) {
            stranger.connect(peer);
            stranger.sendUntilReceived(heartbeat(9, 1), peer);
            peer.sendUntilReceived(heartbeat(1, 9), stranger);
        }
    }

    @Test
    void aRemovedCallerIsToldSo() throws Exception {
        peer.removed.add(9L);
        try (TestPeer removed = new TestPeer(9, LONG, 1L)) {
            removed.connect(peer);
            assertTrue(removed.ownRemoval.await(Await.SECONDS, TimeUnit.SECONDS));
        }
        peer.assertNoMessage();
    }
}
