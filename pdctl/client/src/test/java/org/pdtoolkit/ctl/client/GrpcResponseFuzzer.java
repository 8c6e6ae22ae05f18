package org.pdtoolkit.ctl.client;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the HTTP/2 frames of a gRPC response are read, or refused as a failed request. */
@Tag("long")
class GrpcResponseFuzzer {
    private static final GrpcCall CALL =
            new GrpcCall(new Connection(List.of(), "", "", "", Duration.ofHours(1)));

    static Stream<byte[]> seeds() {
        String settings = "000006040000000000000400010000";
        String window = "00000408000000000100001000";
        String headers = "00000101040000000188";
        String data = "00000700000000000100000000020807";
        String trailers = "00000f010500000001400b677270632d7374617475730130";
        return Stream.of(HexFormat.of().parseHex(settings + window + headers + data + trailers));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        for (boolean streaming : List.of(false, true)) {
            try {
                read(input, streaming);
            } catch (IOException | CtlException refused) {
                // The caller reports both as a failed request.
            }
        }
    }

    static void read(byte[] frames, boolean streaming) throws IOException {
        GrpcUpload upload = new GrpcUpload(List.of(new byte[100]).iterator());
        try (Socket socket = new ScriptedSocket(frames, Integer.MAX_VALUE)) {
            GrpcResponse response =
                    CALL.readResponse(
                            socket,
                            ScriptedSocket.deadline(),
                            upload,
                            streaming ? message -> {} : null);
            assertNotNull(response.statusMessage());
            assertNotNull(response.error());
            assertNotNull(response.status());
            assertNotNull(response.message());
        }
    }
}
