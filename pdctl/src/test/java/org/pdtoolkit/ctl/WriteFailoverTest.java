package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.ProtoMessage;

/** Tests that a write moves on to the next address only if it was certainly not carried out. */
class WriteFailoverTest {
    private static final String WRITE = "POST /pd/api/v1/members/name/pd1";

    private static int write(PdServer first, PdServer second) {
        return Cli.run(
                        "-u",
                        first.url() + "," + second.url(),
                        "member",
                        "leader_priority",
                        "pd1",
                        "1")
                .exit();
    }

    @ParameterizedTest
    @CsvSource({
        "503, [PD:apiutil:ErrRedirectNoLeader]redirect finds no leader, 1",
        "500, [PD:apiutil:ErrRedirectToNotLeader]redirect to not leader, 1",
        "500, [PD:server:ErrServerNotStarted]server not started, 1",
        "503, [PD:server:ErrLeaderNil]leader is nil, 1",
        "503, no leader, 1",
        "500, [PD:apiutil:ErrRedirect]redirect failed, 0",
        "500, etcdserver: request timed out, 0",
        "500, etcdserver: no leader, 0",
        "503, not leader, 0",
        "503, Service Unavailable, 0"
    })
    void anHttpWrite(int status, String message, int repeats) {
        try (PdServer first = PdServer.abbreviated().on(WRITE, status, message);
                PdServer second = PdServer.abbreviated().on(WRITE, 200, "")) {
            assertEquals(repeats == 1, write(first, second) == 0);
            assertEquals(1, first.writes().size());
            assertEquals(repeats, second.writes().size());
        }
    }

    @Test
    void aRefusalDoesNotHideALaterUnknownOutcome() {
        try (PdServer first = PdServer.abbreviated().on(WRITE, 503, "no leader");
                PdServer second = PdServer.abbreviated().closeWithoutResponse(WRITE)) {
            assertEquals(5, write(first, second));
        }
    }

    @ParameterizedTest
    @CsvSource({"etcdserver: no leader, 1", "etcdserver: request timed out, 0"})
    void aGrpcWrite(String message, int repeats) throws IOException {
        try (EtcdServer first = new EtcdServer().on("Put", call -> call.end(14, message));
                EtcdServer second = new EtcdServer().on("Put", call -> call.reply(new byte[0]))) {
            List<Endpoint> both = Endpoint.parseList(first.url() + "," + second.url());
            GrpcCall grpc = new GrpcCall(new Connection(both, "", "", "", Duration.ofMinutes(4)));
            new Cancellation().begin();
            Cancellation.orElse(
                    () -> grpc.change("put", "etcdserverpb.KV/Put", new ProtoMessage()), null);
            assertEquals(1, Collections.frequency(first.calls(), "Put"));
            assertEquals(repeats, Collections.frequency(second.calls(), "Put"));
        }
    }
}
