package org.pdtoolkit.member.peer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.pdtoolkit.kv.group.MemberUrl;

/** Opens blocking sockets to other members. */
final class PeerSockets {
    private PeerSockets() {}

    /**
     * Connects to the first address of the host that accepts.
     *
     * @param timeoutMillis the timeout for each address, and for every later read
     */
    static Socket connect(MemberUrl url, int timeoutMillis) throws IOException {
        return connect(InetAddress.getAllByName(url.host()), url.port(), timeoutMillis);
    }

    static Socket connect(InetAddress[] addresses, int port, int timeoutMillis) throws IOException {
        IOException first = null;
        for (InetAddress address : addresses) {
            Socket socket = new Socket();
            try {
                socket.connect(new InetSocketAddress(address, port), timeoutMillis);
                socket.setSoTimeout(timeoutMillis);
                socket.setTcpNoDelay(true);
                return socket;
            } catch (IOException e) {
                socket.close();
                first = first == null ? e : first;
            }
        }
        throw first;
    }
}
