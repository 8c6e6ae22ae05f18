package org.pdtoolkit.member.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.DecoderException;
import java.util.List;

/**
 * Splits a peer connection into frames and verifies their checksums. Invalid input closes the
 * connection.
 */
final class PeerFrameDecoder extends ByteToMessageDecoder {
    /** Signals that a connection does not start with the peer protocol's preface. */
    static final class InvalidPrefaceException extends DecoderException {
        private static final long serialVersionUID = 1L;

        InvalidPrefaceException(boolean tls) {
            super(
                    tls
                            ? "the other side uses TLS, but this member's peer-urls use http://"
                            : "the connection does not start with the peer protocol's preface");
        }
    }

    /** The first byte of a TLS handshake record. */
    private static final byte TLS_HANDSHAKE = 0x16;

    private boolean prefaceSeen;

    /**
     * The maximum payload size of the next frame. The first frame is limited to the size of a
     * HELLO, so that an unidentified client cannot make this member buffer much data.
     */
    private int payloadBytesMax;

    /**
     * Takes over the connection if the client sends an HTTP request instead of the peer protocol.
     */
    private final PeerHttp http;

    /** Creates a decoder for the client side. */
    PeerFrameDecoder() {
        this.prefaceSeen = true;
        this.payloadBytesMax = PeerFrame.PAYLOAD_BYTES_MAX;
        this.http = null;
    }

    /** Creates a decoder for the server side, which expects the preface first. */
    PeerFrameDecoder(PeerHttp http) {
        this.prefaceSeen = false;
        this.payloadBytesMax = Hello.BYTES_MAX;
        this.http = http;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (!prefaceSeen && !readPreface(context, in)) {
            return;
        }
        if (in.readableBytes() < PeerFrame.HEADER_BYTES) {
            return;
        }
        int start = in.readerIndex();
        int length = in.getInt(start);
        if (length < 0 || length > payloadBytesMax) {
            throw new CorruptedFrameException(
                    "frame of "
                            + Integer.toUnsignedString(length)
                            + " bytes exceeds the limit of "
                            + payloadBytesMax);
        }
        PeerFrame.Type type = PeerFrame.Type.of(in.getUnsignedByte(start + 4));
        if (type == null) {
            throw new CorruptedFrameException(
                    "frame type " + in.getUnsignedByte(start + 4) + " is unknown");
        }
        if (in.readableBytes() < PeerFrame.HEADER_BYTES + length) {
            return;
        }
        int checksum = PeerFrame.checksum(in, start + PeerFrame.HEADER_BYTES, length);
        if (checksum != in.getInt(start + 5)) {
            throw new CorruptedFrameException("checksum of a " + type + " frame does not match");
        }
        in.skipBytes(PeerFrame.HEADER_BYTES);
        payloadBytesMax = PeerFrame.PAYLOAD_BYTES_MAX;
        out.add(new PeerFrame(type, in.readRetainedSlice(length)));
    }

    /**
     * Compares the bytes received so far with the protocol preface, so that invalid input is
     * rejected at the first wrong byte.
     */
    private boolean readPreface(ChannelHandlerContext context, ByteBuf in) {
        int have = Math.min(in.readableBytes(), PeerFrame.PREFACE.length);
        for (int i = 0; i < have; i++) {
            if (in.getByte(in.readerIndex() + i) != PeerFrame.PREFACE[i]) {
                if (looksLikeHttp(in)) {
                    http.takeOver(context);
                    return false;
                }
                throw new InvalidPrefaceException(in.getByte(in.readerIndex()) == TLS_HANDSHAKE);
            }
        }
        if (have < PeerFrame.PREFACE.length) {
            return false;
        }
        in.skipBytes(have);
        prefaceSeen = true;
        return true;
    }

    private static boolean looksLikeHttp(ByteBuf in) {
        int have = Math.min(in.readableBytes(), 4);
        String head =
                in.toString(in.readerIndex(), have, java.nio.charset.StandardCharsets.ISO_8859_1);
        return List.of("GET ", "POST", "PUT ", "HEAD", "DELE", "OPTI", "PRI ").contains(head);
    }
}
