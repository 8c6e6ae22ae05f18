package org.pdtoolkit.net.member;

import java.util.List;
import java.util.TreeSet;

/**
 * The member that a call is meant for, and where it may be found.
 *
 * @param clusterId the id of the Raft cluster, or 0 for any cluster
 * @param memberId the id of the member, or 0 for any member
 * @param name the member's name, for messages
 * @param urls the advertised client URLs, in order
 */
public record Destination(long clusterId, long memberId, String name, List<String> urls) {
    public Destination {
        urls = List.copyOf(urls);
    }

    /** Returns any member of a cluster that responds at one of the URLs. */
    public static Destination anyMember(long clusterId, List<String> urls) {
        return new Destination(clusterId, 0, String.join(",", new TreeSet<>(urls)), urls);
    }

    /** Returns whichever server responds at the URL. */
    public static Destination at(String url) {
        return anyMember(0, List.of(url));
    }

    /** Returns a key that stays the same when a member's URLs change. */
    String key() {
        return memberId == 0 ? name : Long.toHexString(memberId);
    }
}
