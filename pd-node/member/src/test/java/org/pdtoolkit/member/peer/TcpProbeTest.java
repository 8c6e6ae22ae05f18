package org.pdtoolkit.member.peer;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.tests.support.Await;

class TcpProbeTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void theKernelAcceptsForAProcessThatDoesNotRun() throws IOException {
        try (ServerSocket paused = new ServerSocket(0, 10, LOOPBACK);
                MachineProbe probe = TcpProbe.start(paused.getLocalSocketAddress())) {
            Await.until("an accepted connection", probe::isAccepted);
        }
    }

    /** A full backlog makes the kernel drop connection requests, as a lost machine would. */
    @Test
    void anAddressThatDoesNotAnswerNeitherAcceptsNorBlocks() throws IOException {
        List<MachineProbe> probes = new ArrayList<>();
        try (ServerSocket full = new ServerSocket(0, 1, LOOPBACK)) {
            for (int i = 0; i < 10; i++) {
                probes.add(TcpProbe.start(full.getLocalSocketAddress()));
            }
            assertFalse(probes.stream().allMatch(MachineProbe::isAccepted));
        } finally {
            probes.forEach(MachineProbe::close);
        }
    }

    @Test
    void aClosedPortDoesNotAccept() throws IOException {
        try (Socket bound = new Socket()) {
            bound.bind(new InetSocketAddress(LOOPBACK, 0));
            SocketAddress address = bound.getLocalSocketAddress();
            try (MachineProbe probe = TcpProbe.start(address)) {
                assertFalse(probe.isAccepted());
                assertFalse(probe.isAccepted());
            }
        }
    }
}
