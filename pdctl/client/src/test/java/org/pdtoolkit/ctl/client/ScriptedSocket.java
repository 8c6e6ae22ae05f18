package org.pdtoolkit.ctl.client;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;

/** An unconnected socket that yields fixed bytes and discards what is written. */
final class ScriptedSocket extends Socket {
    private final InputStream in;

    ScriptedSocket(byte[] bytes, int readBytesMax) {
        in =
                new ByteArrayInputStream(bytes) {
                    @Override
                    public synchronized int read(byte[] target, int from, int length) {
                        return super.read(target, from, Math.min(length, readBytesMax));
                    }
                };
    }

    /** Returns a deadline that no test reaches. */
    static long deadline() {
        return System.nanoTime() + Duration.ofHours(1).toNanos();
    }

    @Override
    public InputStream getInputStream() {
        return in;
    }

    @Override
    public OutputStream getOutputStream() {
        return OutputStream.nullOutputStream();
    }

    @Override
    public synchronized void setSoTimeout(int millis) {}
}
