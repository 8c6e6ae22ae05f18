package org.pdtoolkit.member.peer;

import java.io.IOException;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * A {@link MachineProbe} that opens a TCP connection and sends nothing. The caller's thread polls
 * the socket, because a starved event loop would make every machine look lost.
 */
final class TcpProbe implements MachineProbe {
    private static final Logger LOG = LogManager.getLogger(TcpProbe.class);

    private final SocketChannel socket;
    private boolean accepted;

    private TcpProbe(SocketChannel socket) {
        this.socket = socket;
    }

    /** Starts to connect to a resolved address. */
    static MachineProbe start(SocketAddress address) {
        TcpProbe probe;
        try {
            probe = new TcpProbe(SocketChannel.open());
        } catch (IOException e) {
            // A lack of file descriptors here says nothing about the peer.
            LOG.debug("cannot open a socket to probe {}", address, e);
            return () -> true;
        }
        try {
            probe.socket.configureBlocking(false);
            probe.socket.connect(address);
        } catch (IOException unreachable) {
            probe.close();
        }
        return probe;
    }

    @Override
    public boolean isAccepted() {
        try {
            accepted = accepted || (socket.isOpen() && socket.finishConnect());
        } catch (IOException refused) {
            close();
        }
        return accepted;
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("cannot close a probe's socket", e);
        }
    }
}
