package org.pdtoolkit.ctl.client;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;

/** The unsent request messages of one gRPC call, and HTTP/2's flow-control windows for them. */
final class GrpcUpload {
    /** A gRPC message starts with a compression flag and a four-byte length. */
    private static final int MESSAGE_PREFIX_BYTES = 5;

    private static final int SETTING_BYTES = 6;

    private final Iterator<byte[]> messages;
    private ByteBuffer current = ByteBuffer.allocate(0);
    private long connectionWindow = GrpcCall.WINDOW_DEFAULT;
    private long streamWindow = GrpcCall.WINDOW_DEFAULT;
    private long initialStreamWindow = GrpcCall.WINDOW_DEFAULT;
    private boolean ended;

    GrpcUpload(Iterator<byte[]> messages) {
        this.messages = messages;
    }

    boolean canSend() {
        return !ended && window() > 0;
    }

    /** Returns whether {@link #take} has returned the last byte. */
    boolean ended() {
        return ended;
    }

    /** Returns the content of the next DATA frame. */
    byte[] take(int frameBytesMax) {
        byte[] data = new byte[(int) Math.min(frameBytesMax, window())];
        int size = 0;
        while (size < data.length && hasData()) {
            int count = Math.min(data.length - size, current.remaining());
            current.get(data, size, count);
            size += count;
        }
        connectionWindow -= size;
        streamWindow -= size;
        ended = !hasData();
        return Arrays.copyOf(data, size);
    }

    private long window() {
        return Math.min(connectionWindow, streamWindow);
    }

    private boolean hasData() {
        if (!current.hasRemaining() && messages.hasNext()) {
            byte[] message = messages.next();
            current = ByteBuffer.allocate(MESSAGE_PREFIX_BYTES + message.length);
            current.put((byte) 0).putInt(message.length).put(message).flip();
        }
        return current.hasRemaining();
    }

    /** Applies a WINDOW_UPDATE frame for the stream or for the connection. */
    void widen(boolean stream, int bytes) {
        if (stream) {
            streamWindow += bytes;
        } else {
            connectionWindow += bytes;
        }
    }

    /** Applies a SETTINGS frame. A new initial window size also changes an open stream's window. */
    void applySettings(byte[] payload) {
        ByteBuffer settings = ByteBuffer.wrap(payload);
        while (settings.remaining() >= SETTING_BYTES) {
            int id = settings.getShort();
            int value = settings.getInt();
            if (id == GrpcCall.SETTINGS_INITIAL_WINDOW_SIZE) {
                streamWindow += value - initialStreamWindow;
                initialStreamWindow = value;
            }
        }
    }
}
