package org.pdtoolkit.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.function.Consumer;
import org.pdtoolkit.member.group.EntryProof;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.tests.support.Await;

/** A client of the peer port that sends raw bytes chosen by the test. */
final class RawPeer implements AutoCloseable {

    /** A received frame. */
    record ReceivedFrame(PeerFrame.Type type, byte[] payload) {}

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();

    RawPeer(InetSocketAddress address) throws IOException {
        socket.connect(address, Await.MILLIS);
        socket.setSoTimeout(Await.MILLIS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    static byte[] frame(PeerFrame.Type type, Consumer<ByteBuf> body) {
        ByteBuf frame = PeerFrame.encode(UnpooledByteBufAllocator.DEFAULT, type, body);
        byte[] bytes = new byte[frame.readableBytes()];
        frame.readBytes(bytes).release();
        return bytes;
    }

    /** Returns a frame header with arbitrary field values. */
    static byte[] header(int length, int type, int checksum) {
        return Unpooled.buffer(PeerFrame.HEADER_BYTES)
                .writeInt(length)
                .writeByte(type)
                .writeInt(checksum)
                .array();
    }

    /** Queues bytes, which are later sent in one write. */
    RawPeer queue(byte[] bytes) {
        unsent.writeBytes(bytes);
        return this;
    }

    RawPeer queue(PeerFrame.Type type, byte... payload) {
        return queue(frame(type, out -> out.writeBytes(payload)));
    }

    RawPeer queue(Message message) {
        return queue(frame(PeerFrame.Type.MESSAGE, out -> MessageCodec.encode(message, out)));
    }

    RawPeer hello(PeerFrame.Stream stream, long from, long to) {
        Hello hello = new Hello(stream, TestPeer.CLUSTER, 0, from, to, 100, List.of());
        return preface().queue(frame(PeerFrame.Type.HELLO, hello::encode)).queue(TestPeer.STAMP);
    }

    RawPeer queue(HistoryStamp stamp) {
        return queue(frame(PeerFrame.Type.HISTORY, out -> HandshakeCodec.writeStamp(out, stamp)));
    }

    static byte[] welcome() {
        Handshake.Reply reply =
                new Handshake.Reply(null, false, TestPeer.STAMP, false, EntryProof.NONE);
        return frame(PeerFrame.Type.WELCOME, out -> HandshakeCodec.writeWelcome(out, reply, 1));
    }

    RawPeer preface() {
        return queue(PeerFrame.PREFACE);
    }

    RawPeer flush() throws IOException {
        try {
            socket.getOutputStream().write(unsent.toByteArray());
        } catch (SocketException e) {
            // Ignore the error: the member may close the connection before it has read everything.
            // The test checks the member's response instead.
        }
        unsent.reset();
        return this;
    }

    ReceivedFrame answer() throws IOException {
        int length = in.readInt();
        PeerFrame.Type type = PeerFrame.Type.of(in.readUnsignedByte());
        in.readInt();
        return new ReceivedFrame(type, in.readNBytes(length));
    }

    RawPeer expect(PeerFrame.Type type) throws IOException {
        assertEquals(type, answer().type());
        return this;
    }

    /** Reads all bytes until the connection is closed or reset. */
    byte[] untilClosed() throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try {
            in.transferTo(all);
        } catch (SocketException reset) {
            return all.toByteArray();
        }
        return all.toByteArray();
    }

    void expectClosed() throws IOException {
        assertEquals(0, untilClosed().length, "an answer instead of the end");
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
