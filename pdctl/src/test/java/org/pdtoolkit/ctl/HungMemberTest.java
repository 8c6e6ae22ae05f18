package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.ProtoMessage;

/**
 * Tests that commands pass over a member that accepts connections and never responds. The request
 * timeout is longer than that of a test, so none passes by waiting for it.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class HungMemberTest {
    private static final String WRITE = "POST /pd/api/v1/members/name/pd1";
    private static final String READ = "GET /pd/api/v1/leader";
    private static final String PING = "GET /pd/api/v1/ping";
    private static final String QUORUM = "GET /health?exclude=NOSPACE";

    private final PdServer first = PdServer.abbreviated();
    private final PdServer second = PdServer.abbreviated();

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    private Cli run(String line) {
        return Cli.run(
                ("--timeout 1h -u " + first.url() + "," + second.url() + " " + line).split(" "));
    }

    private static void hang(PdServer member) {
        List.of(WRITE, READ, PING, QUORUM).forEach(member::stall);
    }

    private static long count(PdServer member, String request) {
        return member.requests().stream().filter(line -> line.startsWith(request)).count();
    }

    @Test
    void aWriteGoesOnlyToTheMemberThatResponds() {
        hang(first);
        second.on(WRITE, 200, "");

        assertEquals(0, run("member leader_priority pd1 1").exit());
        assertEquals(0, count(first, WRITE));
        assertEquals(1, count(second, WRITE));
    }

    @Test
    void aReadTurnsToTheNextMember() {
        hang(first);
        second.on(READ, 200, "{}");

        assertEquals("{}\n", run("member leader show").out());
    }

    @Test
    void theLastAddressDoesNotHideTheEndOfAnElection() {
        first.on(READ, 503, "no leader").on(READ, 200, "{}");
        hang(second);

        assertEquals("{}\n", run("member leader show").out());
    }

    @Test
    void aSlowMemberGetsTheRequestIfNoOtherResponds() throws InterruptedException {
        CountDownLatch gate = new CountDownLatch(1);
        first.stall(PING).stall(QUORUM).on(WRITE, gate, 200, "");
        String all = first.url() + "," + PdServer.unusedUrl();
        CompletableFuture<Cli> cli =
                CompletableFuture.supplyAsync(
                        () ->
                                Cli.run(
                                        ("--timeout 1h -u " + all + " member leader_priority pd1 1")
                                                .split(" ")),
                        task -> new Thread(task).start());
        first.awaitRequest(WRITE);
        gate.countDown();

        assertEquals(0, cli.join().exit());
        assertEquals(1, count(first, WRITE));
    }

    @Test
    void aWriteThatWasSentIsNeverAbandoned() {
        first.stall(PING).stall(WRITE);
        second.stall(PING).stall(WRITE);

        Cli cli = run("member leader_priority pd1 1 --timeout 4s");

        assertEquals(5, cli.exit(), cli.err());
        assertEquals(1, count(first, WRITE) + count(second, WRITE));
    }

    @Test
    void aGrpcWriteGoesOnlyToTheMemberThatResponds() throws IOException {
        try (ServerSocket hung = GrpcFrames.server();
                EtcdServer good = new EtcdServer().on("Put", call -> call.reply(new byte[0]))) {
            List<Endpoint> both =
                    Endpoint.parseList("127.0.0.1:" + hung.getLocalPort() + "," + good.url());
            new Cancellation().begin();
            new GrpcCall(new Connection(both, "", "", "", Duration.ofHours(1)))
                    .change("put", "etcdserverpb.KV/Put", new ProtoMessage());

            assertEquals(1, Collections.frequency(good.calls(), "Put"));
        }
    }

    @Test
    void aSingleAddressGetsNoFurtherRequest() {
        first.on(WRITE, 200, "");

        assertEquals(0, Cli.run("-u", first.url(), "member", "leader_priority", "pd1", "1").exit());
        assertFalse(first.requests().stream().anyMatch(line -> line.startsWith("GET")));
    }
}
