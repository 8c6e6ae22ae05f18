package org.pdtoolkit.ctl.client;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;

/**
 * The socket below a TLS connection. It leaves a failed write to be reported by the next read.
 *
 * <p>A server that rejects the client's certificate sends an alert and closes the connection while
 * the client is still writing. The JDK would report "Broken pipe" and never read the alert.
 */
final class AlertSocket extends Socket {
    @Override
    public OutputStream getOutputStream() throws IOException {
        return new FilterOutputStream(super.getOutputStream()) {
            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                try {
                    out.write(bytes, from, length);
                } catch (SocketException e) {
                    // After a reset, the next read returns the alert or fails too.
                    if (isClosed()) {
                        throw e;
                    }
                }
            }
        };
    }
}
