package org.pdtoolkit.member.start;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.Member;

/**
 * The cluster id and member id, stored as the first record of the log.
 *
 * <p>Ids are derived as in etcd, so that all members of a static cluster compute the same ids
 * independently.
 *
 * @param clusterId the Raft cluster id, unsigned
 * @param memberId this member's id, unsigned
 */
public record ClusterIdentity(long clusterId, long memberId) {
    private static final byte VERSION = 1;

    /** Returns the initial members in ascending unsigned id order. */
    static List<Member> membersOf(InitialCluster cluster) {
        List<Member> members = new ArrayList<>();
        cluster.members()
                .forEach((name, urls) -> {
                    long id = memberId(urls, cluster.token());
                    members.add(new Member(id, name, urls, List.of(), false));
                });
        members.sort(Comparator.comparing(Member::id, Long::compareUnsigned));
        return members;
    }

    /** Returns the first eight bytes of the SHA-1 of the sorted peer URLs followed by the token. */
    public static long memberId(Collection<String> peerUrls, String token) {
        StringBuilder text = new StringBuilder();
        peerUrls.stream().sorted().forEach(text::append);
        return head(sha1(text.append(token).toString().getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * Returns the first eight bytes of the SHA-1 of the member ids, ascending, eight bytes each.
     */
    public static long clusterId(List<Member> members) {
        ByteBuffer ids = ByteBuffer.allocate(members.size() * Long.BYTES);
        members.stream().map(Member::id).sorted(Long::compareUnsigned).forEach(ids::putLong);
        return head(sha1(ids.array()));
    }

    public Bytes encode() {
        return Bytes.wrap(
                ByteBuffer.allocate(1 + 2 * Long.BYTES)
                        .put(VERSION)
                        .putLong(clusterId)
                        .putLong(memberId)
                        .array());
    }

    /**
     * @throws NodeStartException if the record is malformed or has an unknown version
     */
    public static ClusterIdentity decode(Bytes bytes) {
        ByteBuffer buffer = bytes.asByteBuffer();
        if (buffer.remaining() != 1 + 2 * Long.BYTES || buffer.get() != VERSION) {
            throw new NodeStartException(
                    "the first record of the Raft log does not hold a cluster id and"
                            + " member id in format version "
                            + VERSION
                            + ": it was written by another program or a newer version");
        }
        return new ClusterIdentity(buffer.getLong(), buffer.getLong());
    }

    private static long head(byte[] digest) {
        return ByteBuffer.wrap(digest).getLong();
    }

    private static byte[] sha1(byte[] input) {
        try {
            return MessageDigest.getInstance("SHA-1").digest(input);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("the JDK does not provide SHA-1", e);
        }
    }
}
