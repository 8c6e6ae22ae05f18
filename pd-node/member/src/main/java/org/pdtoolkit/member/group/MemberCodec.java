package org.pdtoolkit.member.group;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.Member;

/** Encodes a member record: version, id, learner flag, name, peer URLs, client URLs. */
public final class MemberCodec {
    private static final int VERSION = 1;

    private MemberCodec() {}

    /**
     * @throws IllegalArgumentException if {@link #decode} would reject the member
     */
    public static Bytes encode(Member member) {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeByte(VERSION);
            out.writeLong(member.id());
            out.writeBoolean(member.learner());
            out.writeUTF(member.name());
            writeList(out, member.peerUrls());
            writeList(out, member.clientUrls());
            return Bytes.wrap(bytes.toByteArray());
        } catch (IOException e) {
            // Encoding fails only if a string is longer than 64 KiB.
            throw new IllegalArgumentException("cannot encode the member record", e);
        }
    }

    /**
     * @throws IllegalArgumentException if the record is malformed or has an unknown version
     */
    public static Member decode(Bytes bytes) {
        try {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes.toArray()));
            int version = in.readUnsignedByte();
            if (version != VERSION) {
                throw new IllegalArgumentException("unsupported member record version " + version);
            }
            long id = in.readLong();
            boolean learner = in.readBoolean();
            Member member = new Member(id, in.readUTF(), readList(in), readList(in), learner);
            if (in.read() >= 0) {
                throw new IllegalArgumentException("member record has trailing bytes");
            }
            return member;
        } catch (IOException e) {
            throw new IllegalArgumentException("member record is corrupt", e);
        }
    }

    private static void writeList(DataOutputStream out, List<String> list) throws IOException {
        if (list.size() > Member.URLS_MAX) {
            throw new IllegalArgumentException(
                    list.size() + " URLs for one member exceed the limit of " + Member.URLS_MAX);
        }
        out.writeByte(list.size());
        for (String text : list) {
            out.writeUTF(text);
        }
    }

    private static List<String> readList(DataInputStream in) throws IOException {
        int count = in.readUnsignedByte();
        if (count > Member.URLS_MAX) {
            throw new IOException(count + " URLs exceed the limit for one member");
        }
        List<String> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(in.readUTF());
        }
        return list;
    }
}
